package io.regent.settings;

import io.regent.settings.secret.Permissions;
import io.regent.settings.secret.PrintedSecret;
import io.regent.settings.secret.SecretSource;
import io.regent.settings.secret.StoredSecret;
import io.regent.settings.secret.UnreadableSecret;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A configuration with the secrets that it names a file or a command for. Whoever makes sense of settings sees this document only, and does
 * not know where a secret was.
 *
 * @param written as files and environment have it
 * @param document the same with the secrets themselves
 * @param found the secrets that stood elsewhere, by their paths
 */
public record RevealedConfiguration(RawConfiguration written, Map<String, Object> document, Map<String, Found> found) {

    /** What there is before anything was read. */
    static final RevealedConfiguration NONE =
            new RevealedConfiguration(new RawConfiguration(Map.of(), Map.of(), List.of()), Map.of(), Map.of());

    /** Stands for a secret that nobody has looked for. */
    private static final String NOT_READ = "not read";

    /**
     * A secret that stood elsewhere.
     *
     * @param complaint why it could not be read the last time; the secret is the one of before then
     */
    record Found(SecretSource source, String secret, Optional<String> complaint) {

        @Override
        public String toString() {
            return "Found[" + source + "]";
        }
    }

    /** Reads all secrets. */
    static RevealedConfiguration of(RawConfiguration written, Problems problems) {
        return of(written, path -> true, problems);
    }

    /**
     * Reads some secrets, and puts a word in place of the others.
     *
     * @param wanted tells by its path whether somebody needs a secret: a file may be closed to this user, and a command may be slow
     */
    static RevealedConfiguration of(RawConfiguration written, Predicate<String> wanted, Problems problems) {
        return NONE.followedBy(written, wanted, problems);
    }

    /**
     * Reads a later state of the same configuration. A secret that cannot be read any more where it was is the one of before, with a warning:
     * whoever exchanges it may not be ready yet.
     */
    RevealedConfiguration followedBy(RawConfiguration later, Predicate<String> wanted, Problems problems) {
        Map<String, Object> document = later.document();
        Map<String, Found> secrets = new LinkedHashMap<>();
        for (SecretSetting setting : SecretSetting.among(later.document())) {
            List<String> given = setting.given(later.document());
            document = setting.withoutPlace(document);
            if (!given.isEmpty() && !given.equals(List.of(setting.name()))) {
                Optional<Found> secret = wanted.test(setting.path())
                        ? find(setting, given, later.document(), problems)
                        : Optional.empty();
                secret.ifPresent(read -> secrets.put(setting.path(), read));
                document = setting.with(document, secret.map(Found::secret).orElse(NOT_READ));
            }
        }
        return new RevealedConfiguration(later, document, secrets);
    }

    /** Looks where the configuration says; empty, with a fault, when there is no secret, or when it says more than one place. */
    private Optional<Found> find(
            SecretSetting setting, List<String> given, Map<String, Object> document, Problems problems) {
        String place = setting.path(given.getLast());
        if (given.size() > 1) {
            problems.fault(
                    place,
                    "is not allowed together with %s; set only one of them".formatted(setting.path(given.getFirst())));
            return Optional.empty();
        }
        return source(setting, given.getFirst(), document, problems)
                .flatMap(source -> read(setting.path(), place, source, problems));
    }

    /** The file from which the secret with this path was read; empty when it came from elsewhere. */
    public Optional<Path> fileOf(String path) {
        return found.get(path) instanceof Found(StoredSecret(Path file), String _, Optional<String> _)
                ? Optional.of(file)
                : Optional.empty();
    }

    /** Whether a secret stands in a file of its own, or will. */
    boolean namesFiles() {
        return found.values().stream().anyMatch(secret -> secret.source() instanceof StoredSecret);
    }

    /** The same configuration with what is in its files now. Commands are not run again: nothing tells that they would say something else. */
    RevealedConfiguration withFilesReadAgain(Problems problems) {
        Map<String, Object> fresh = document;
        Map<String, Found> secrets = new LinkedHashMap<>(found);
        for (SecretSetting setting : SecretSetting.among(document)) {
            if (found.get(setting.path()) instanceof Found(StoredSecret file, String _, Optional<String> _)) {
                Found secret = read(setting.path(), setting.path(setting.name() + SecretSetting.FILE), file, problems)
                        .orElseThrow();
                secrets.put(setting.path(), secret);
                fresh = setting.with(fresh, secret.secret());
            }
        }
        return new RevealedConfiguration(written, fresh, secrets);
    }

    /** Where the configuration says that the secret is; empty, with a fault, when that cannot be understood. */
    private static Optional<SecretSource> source(
            SecretSetting setting, String name, Map<String, Object> document, Problems problems) {
        var section = new Section(String.join(".", setting.section()), setting.siblings(document), problems);
        if (name.endsWith(SecretSetting.FILE)) {
            return section.file(name).map(StoredSecret::new);
        }
        try {
            return section.text(name).map(CommandWords::of).map(PrintedSecret::new);
        } catch (IllegalArgumentException e) {
            problems.fault(section.at(name), "is not a valid command: " + e.getMessage());
            return Optional.empty();
        }
    }

    private Optional<Found> read(String path, String given, SecretSource source, Problems problems) {
        if (isNotNeeded(path, source)) {
            return Optional.of(new Found(source, "", Optional.empty()));
        }
        try {
            String secret = source.read();
            if (!secret.equals(secret.strip())) {
                problems.warn(
                        given, subject(source) + " begins or ends with a space, which becomes part of the secret.");
            }
            return Optional.of(new Found(source, secret, Optional.empty()));
        } catch (UnreadableSecret e) {
            String complaint = subject(source) + " " + e.getMessage();
            Optional<Found> before = Optional.ofNullable(found.get(path))
                    .filter(known -> known.source().equals(source))
                    .map(known -> new Found(source, known.secret(), Optional.of(complaint)));
            if (before.isPresent()) {
                problems.warn(given, complaint + "; the previous secret stays in use.");
            } else {
                problems.fault(given, complaint);
            }
            return before;
        }
    }

    /** A next password is there only while a role is about to get one; where it will be can be said once and for all. */
    private static boolean isNotNeeded(String path, SecretSource source) {
        return path.endsWith("." + AuthenticationSettings.NEXT_PASSWORD)
                && source instanceof StoredSecret(Path file)
                && Files.notExists(file);
    }

    private static String subject(SecretSource source) {
        return switch (source) {
            case StoredSecret(Path file) -> file.toAbsolutePath().toString();
            case PrintedSecret _ -> "the command";
        };
    }

    /** Warns of secrets that everybody on this host can read. */
    void tellOpenFiles(Problems problems) {
        found.forEach((path, secret) -> {
            if (secret.source() instanceof StoredSecret(Path file)) {
                Permissions.of(file)
                        .filter(Permissions::readableByOthers)
                        .ifPresent(open -> problems.warn(
                                path + SecretSetting.FILE,
                                "%s can be read by every user of this host: it has mode %s."
                                        .formatted(file, open.mode())));
            }
        });
    }

    public RevealedConfiguration {
        document = Collections.unmodifiableMap(new LinkedHashMap<>(document));
        found = Map.copyOf(found);
    }

    @Override
    public String toString() {
        return "Revealed" + written;
    }
}
