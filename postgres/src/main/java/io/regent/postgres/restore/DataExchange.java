package io.regent.postgres.restore;

import io.regent.postgres.ControlData;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.control.HalfDoneMarker;
import io.regent.postgres.directory.AtomicFile;
import io.regent.postgres.directory.DirectoryTree;
import io.regent.postgres.directory.Links;
import io.regent.postgres.restore.RestoreState.Stage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Changes which data are a member's: the old ones go to a directory where they are kept, and the copy of a restore takes their place. Whole directories
 * change their names, and nothing is deleted but on request. Every method finds out from the files how far it had come, and may be called again.
 *
 * <p>No server may run on the data directory, and the cluster must be paused.
 */
public final class DataExchange {

    static final String WORK = ".restore";
    static final String TEST = ".restore-test";
    static final String NO_TABLESPACES =
            "Regent restores no cluster with tablespaces: a copy beside the live data would write into theirs";

    private static final String KEPT = ".before-restore-";
    private static final String REMOVED = ".removed";
    private static final String WAL = "pg_wal";

    /** Of data whose log has a volume of its own: the link there while it is not in force, and the log on its way in and out. */
    private static final String WAL_LINK = "pg_wal.link";

    private static final String WAL_MOVED = "pg_wal.moved";
    private static final String WAL_COPIED = "pg_wal.copied";

    /** The configuration is not in the log, so that the backup has that of its own time, and of another member. */
    private static final String CONFIGURATION =
            "(?!recovery\\.conf).*\\.(conf|conf\\.backup|crt|key|pem|crl)|patroni\\.dynamic\\.json";

    private final PostgresSettings settings;
    private final Path place;
    private final RestoreFolder folder;

    public DataExchange(PostgresSettings settings) throws IOException {
        this.settings = settings;
        this.place = RestoreFolder.placeOf(settings.dataDir());
        this.folder = RestoreFolder.beside(settings.dataDir(), WORK);
    }

    /** While this file is there, backups from before the restore may be of no use to a member without data, and it copies the leader. */
    public static Path copyMarker(Path dataDir) throws IOException {
        return RestoreFolder.beside(dataDir, ".regent-copy-leader").path();
    }

    /** Why the data of this member cannot be exchanged; empty when they can. */
    public Optional<String> obstacle() throws IOException {
        Path parent = place.resolveSibling(".").normalize();
        if (!Files.isWritable(parent)) {
            return Optional.of("The agent may not write in %s, beside its data directory".formatted(parent));
        }
        if (Files.exists(place)
                && !Files.getAttribute(place, "unix:dev").equals(Files.getAttribute(parent, "unix:dev"))) {
            return Optional.of(
                    "%s is a mount point, and cannot be given another name; data_dir has to be a directory on the volume"
                            .formatted(place));
        }
        var data = new DataDirectory(place);
        if (data.content() == DataDirectory.Content.CLUSTER && data.majorVersion() < Restoration.FIRST_VERSION) {
            return Optional.of(Restoration.tooOld(data.version()));
        }
        return FileMoves.entries(place.resolve("pg_tblspc")).isEmpty()
                ? Optional.empty()
                : Optional.of("%s has tablespaces. %s".formatted(place, NO_TABLESPACES));
    }

    /** How many bytes are free beside the data. */
    public long room() throws IOException {
        return folder.room();
    }

    /** Whether so little is free that the live server is in danger. */
    public boolean isNearlyFull() throws IOException {
        return room() < RestoreFolder.RESERVE / 2;
    }

    /** How many bytes the data have. */
    public long size() throws IOException {
        return Files.isDirectory(place) ? new DirectoryTree(place).size() : 0;
    }

    /** The old data of restores, the oldest first. */
    public List<Path> kept() throws IOException {
        String prefix = place.getFileName() + KEPT;
        return FileMoves.entries(place.resolveSibling(".").normalize()).stream()
                .filter(entry -> entry.getFileName().toString().startsWith(prefix))
                .toList();
    }

    /** Moves the data to where they are kept, and leaves an empty directory. Half a copy is nothing to keep. */
    public void setAside(String id) throws IOException, RestoreFailure {
        Optional<String> obstacle = obstacle();
        if (obstacle.isPresent()) {
            throw new RestoreFailure(obstacle.get());
        }
        AtomicFile.write(copyMarker(settings.dataDir()), id + "\n", false);
        var marker = HalfDoneMarker.of(settings.dataDir(), settings.pgpass());
        if (marker.work().isPresent()) {
            Links links = Links.in(place);
            new DirectoryTree(place).clear();
            links.layInto(place);
            marker.clear();
        }
        // What an earlier attempt has left is not data, although lost+found on the WAL volume keeps it from counting as
        // empty.
        boolean isSetAside = last(id).isPresent() && isVacant();
        if (!isEmpty(place) && !isSetAside) {
            FileMoves.rename(place, vacant(id));
        }
        FileMoves.make(place);
        Optional<Path> kept = last(id);
        if (kept.isPresent()) {
            Files.setPosixFilePermissions(place, Files.getPosixFilePermissions(kept.get()));
            takeLogAlong(kept.get());
            if (Files.isSymbolicLink(kept.get().resolve(WAL_LINK))) {
                link(place.resolve(WAL), kept.get().resolve(WAL_LINK));
            }
        }
    }

    /** Makes the sealed copy the data directory, which is empty. */
    public void swap(String id) throws IOException, RestoreFailure {
        if (sealedAt(id).isEmpty()) {
            throw new RestoreFailure("There is no sealed copy of restore %s in %s".formatted(id, folder.path()));
        }
        if (Files.isDirectory(folder.data())) {
            if (!isVacant()) {
                throw new RestoreFailure("%s is not empty: has somebody resumed the cluster?".formatted(place));
            }
            takeConfigurationOver(id);
            Path link = place.resolve(WAL);
            if (Files.isSymbolicLink(link)) {
                if (Files.isDirectory(folder.data().resolve(WAL), LinkOption.NOFOLLOW_LINKS)) {
                    link(folder.data().resolve(WAL_LINK), link);
                }
                putLogOnVolume(folder.data());
                Files.delete(link);
            }
            FileMoves.rename(folder.data(), place);
        }
        Files.deleteIfExists(copyMarker(settings.dataDir()));
    }

    /** Whether the copy is the data directory. */
    public boolean isSwapped(String id) throws IOException, RestoreFailure {
        return sealedAt(id).isPresent() && !Files.isDirectory(folder.data());
    }

    /**
     * Brings the old data back, and the copy back to its folder.
     *
     * @return false when nothing is done, because a server has run on the copy and may have told clients of commits
     */
    public boolean putBack(String id) throws IOException, RestoreFailure {
        Optional<String> sealedAt = sealedAt(id);
        if (isSwapped(id)) {
            boolean untouched = new DataDirectory(place)
                    .control()
                    .filter(control -> control.state() == ControlData.State.SHUT_DOWN)
                    .filter(control -> control.checkpoint().toString().equals(sealedAt.orElseThrow()))
                    .isPresent();
            if (!untouched) {
                return false;
            }
            FileMoves.rename(place, folder.data());
        }
        Optional<Path> kept = last(id);
        // a member that has whole data again keeps them, and the old ones beside them
        if (kept.isPresent() && isVacant()) {
            takeLogAlong(kept.get());
            putLogOnVolume(kept.get());
            Files.deleteIfExists(place.resolve(WAL));
            FileMoves.rename(kept.get(), place);
        }
        FileMoves.make(place);
        Files.deleteIfExists(copyMarker(settings.dataDir()));
        return true;
    }

    /** Removes the old data of a restore. */
    public void remove(String id) throws IOException {
        for (Path kept : keptOf(id)) {
            // under this name nobody takes what is left of them for whole data
            Path doomed = kept.toString().endsWith(REMOVED) ? kept : kept.resolveSibling(kept.getFileName() + REMOVED);
            FileMoves.rename(kept, doomed);
            FileMoves.delete(doomed);
        }
    }

    /** The log of data that leave their place goes with them: its volume is needed for the next ones. */
    private static void takeLogAlong(Path data) throws IOException {
        if (Files.isSymbolicLink(data.resolve(WAL))) {
            FileMoves.moveContent(data.resolve(WAL).toRealPath(), FileMoves.make(data.resolve(WAL_MOVED)));
            FileMoves.rename(data.resolve(WAL), data.resolve(WAL_LINK));
        }
        if (Files.isDirectory(data.resolve(WAL_MOVED))) {
            FileMoves.rename(data.resolve(WAL_MOVED), data.resolve(WAL));
        }
    }

    /** The other way. The log is copied, so that whatever is on the volume belongs to nobody until the link is in force. */
    private static void putLogOnVolume(Path data) throws IOException {
        if (Files.isSymbolicLink(data.resolve(WAL_LINK))) {
            if (Files.isDirectory(data.resolve(WAL))) {
                FileMoves.replaceContent(
                        data.resolve(WAL), data.resolve(WAL_LINK).toRealPath());
                FileMoves.rename(data.resolve(WAL), data.resolve(WAL_COPIED));
            }
            FileMoves.rename(data.resolve(WAL_LINK), data.resolve(WAL));
        }
        FileMoves.delete(data.resolve(WAL_COPIED));
    }

    private static void link(Path link, Path model) throws IOException {
        if (!Files.isSymbolicLink(link)) {
            Files.createSymbolicLink(link, model.toRealPath());
            FileMoves.syncParent(link);
        }
    }

    /** Whether the data directory has nothing, or nothing but the link to the volume of the log. */
    private boolean isVacant() throws IOException {
        Path link = place.resolve(WAL);
        return isEmpty(place)
                || (Files.isSymbolicLink(link) && FileMoves.entries(place).equals(List.of(link)));
    }

    private void takeConfigurationOver(String id) throws IOException {
        Optional<Path> kept = last(id);
        if (kept.isEmpty()) {
            return;
        }
        Files.setPosixFilePermissions(folder.data(), Files.getPosixFilePermissions(kept.get()));
        for (Path file : FileMoves.entries(kept.get())) {
            String name = file.getFileName().toString();
            if (name.matches(CONFIGURATION) && !Files.isDirectory(file)) {
                FileMoves.copy(file, folder.data().resolve(name));
            }
        }
    }

    private Optional<String> sealedAt(String id) throws IOException, RestoreFailure {
        return RestoreState.read(folder.state())
                .filter(state -> state.id().equals(id) && state.stage() == Stage.SEALED)
                .flatMap(RestoreState::checkpoint);
    }

    /** A member whose cluster was resumed half way has data to set aside a second time. */
    private Path vacant(String id) throws IOException {
        int count = keptOf(id).size();
        return place.resolveSibling(place.getFileName() + KEPT + id + (count == 0 ? "" : "." + (count + 1)));
    }

    private Optional<Path> last(String id) throws IOException {
        return keptOf(id).stream().reduce((_, later) -> later);
    }

    private List<Path> keptOf(String id) throws IOException {
        String name = place.getFileName() + KEPT + id;
        return kept().stream()
                .filter(kept -> (kept.getFileName() + ".").startsWith(name + "."))
                .toList();
    }

    private static boolean isEmpty(Path directory) {
        return new DataDirectory(directory).content() == DataDirectory.Content.NONE;
    }
}
