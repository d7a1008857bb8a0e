package io.regent.postgres.local;

import io.regent.postgres.Inventory;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.directory.AtomicFile;
import io.regent.postgres.installation.StateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records the collation versions with which the indexes of a data directory were built. Clones, rewinds and backups copy that record with the indexes.
 *
 * <p>Only a running server reports those versions. So the record also names the libraries that had them, and a server with other libraries starts without
 * index scans until it has been checked.
 */
public record IndexCollations(DataDirectory data) {

    /** The record's name in the data directory. */
    public static final String FILE = "regent.collations";

    /** A key of the record. It is absent while an index is outdated, so that every start avoids the indexes. */
    private static final String LIBRARIES = "libraries";

    /** With a collation's name, the key of its version at the last check. */
    private static final String VERSION = "version.";

    /** With a collation's name, the key of the index files that were built with another version. */
    private static final String OUTDATED = "outdated.";

    /** Names the collation libraries that a server would load now. */
    @FunctionalInterface
    public interface Libraries {
        String installed() throws InterruptedException;
    }

    /** Whether the server must plan no index scans. */
    boolean avoidsIndexes() {
        return Files.exists(marker());
    }

    /** Whether transactions must be read-only, because a constraint may depend on an outdated index. */
    boolean refusesWrites() {
        return avoidsIndexes() && !Files.exists(constraintsMarker());
    }

    /** The files of the indexes that the last check has found outdated. */
    Set<String> outdatedFiles() throws IOException {
        return file().read().entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(OUTDATED))
                .flatMap(entry -> Stream.of(entry.getValue().split(" ")))
                .collect(Collectors.toSet());
    }

    /** Records that the indexes of constraints were rebuilt as far as possible. It lasts until the next start. */
    void allowWrites() throws IOException {
        AtomicFile.write(constraintsMarker(), "", data.allowsGroup());
    }

    /** Decides whether the next start avoids the indexes. */
    void beforeStart(Libraries libraries) throws IOException, InterruptedException {
        Map<String, String> stored = file().read();
        Files.deleteIfExists(constraintsMarker());
        avoidIndexes(!stored.isEmpty() && !libraries.installed().equals(stored.get(LIBRARIES)));
    }

    /**
     * Compares the running server's versions with those of its indexes, and decides whether it avoids them.
     *
     * @param primaryVersions a standby's indexes are its primary's, so these override the record
     * @return the collations that have outdated indexes
     */
    Set<String> check(Inventory inventory, Map<String, String> primaryVersions, Libraries libraries)
            throws IOException, InterruptedException {
        Map<String, String> stored = file().read();
        var next = new TreeMap<>(stored);
        inventory.collations().forEach((name, collation) -> {
            Optional<String> primary = Optional.ofNullable(primaryVersions.get(name));
            String built = primary.orElse(stored.getOrDefault(VERSION + name, collation.actual()));
            next.put(VERSION + name, collation.actual());
            if (!built.equals(collation.actual())) {
                next.put(OUTDATED + name, String.join(" ", collation.indexFiles()));
            } else if (primary.isPresent()) {
                next.remove(OUTDATED + name);
            }
        });
        next.entrySet().removeIf(entry -> entry.getKey().startsWith(OUTDATED) && areRebuilt(entry.getValue()));
        Set<String> outdated = next.keySet().stream()
                .filter(key -> key.startsWith(OUTDATED))
                .map(key -> key.substring(OUTDATED.length()))
                .collect(Collectors.toCollection(TreeSet::new));
        if (!outdated.isEmpty()) {
            next.remove(LIBRARIES);
        } else if (avoidsIndexes() || !stored.containsKey(LIBRARIES)) {
            next.put(LIBRARIES, libraries.installed());
        }
        if (!next.equals(stored)) {
            file().write(next, data.allowsGroup());
        }
        avoidIndexes(!outdated.isEmpty());
        return outdated;
    }

    /**
     * Starts a new record in the result of a major upgrade, which itself rebuilds the indexes that the new binaries affect. Does nothing if the indexes may
     * have been outdated before: this record must then stay with them.
     */
    public void renewIn(DataDirectory upgraded, Libraries before, Libraries after)
            throws IOException, InterruptedException {
        String recorded = file().read().get(LIBRARIES);
        if (recorded != null && recorded.equals(before.installed())) {
            new IndexCollations(upgraded).file().write(Map.of(LIBRARIES, after.installed()), upgraded.allowsGroup());
        }
    }

    /** Removes the record, so that the indexes are used whatever their versions. */
    public void forget() throws IOException {
        Files.deleteIfExists(file().path());
        avoidIndexes(false);
    }

    /** {@code REINDEX} and {@code DROP INDEX} truncate the old file at their commit, and the next checkpoint deletes it. */
    private boolean areRebuilt(String files) {
        return files.isEmpty()
                || Stream.of(files.split(" "))
                        .allMatch(file -> data.file(file).toFile().length() == 0);
    }

    private void avoidIndexes(boolean avoid) throws IOException {
        if (!avoid) {
            Files.deleteIfExists(marker());
            Files.deleteIfExists(constraintsMarker());
        } else if (!avoidsIndexes()) {
            AtomicFile.write(marker(), "", data.allowsGroup());
        }
    }

    private StateFile file() {
        return new StateFile(data.file(FILE));
    }

    private Path constraintsMarker() {
        return data.file("pgsql_tmp.regent_constraints_rebuilt");
    }

    /** Base backups and {@code pg_rewind} skip this name. */
    private Path marker() {
        return data.file("pgsql_tmp.regent_no_index_scans");
    }
}
