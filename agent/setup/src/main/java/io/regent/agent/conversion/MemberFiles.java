package io.regent.agent.conversion;

import io.regent.agent.configuration.LiveSettings;
import io.regent.postgres.directory.AtomicFile;
import io.regent.postgres.os.DurableFile;
import io.regent.postgres.os.ShellWords;
import io.regent.settings.AgentUnit;
import io.regent.settings.ConversionDirectory;
import io.regent.settings.RawConfiguration;
import io.regent.settings.yaml.Yaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Writes the files in a member's {@link ConversionDirectory}, and puts the final configuration file in place. */
record MemberFiles(LiveSettings settings) {

    private static final String BACKUP_SUFFIX = ".before-convert";

    /** Ends the overrides of a finished conversion, until they are deleted. */
    private static final String FINISHED =
            "# The conversion is finished. regent.yml in this directory has these settings.\n";

    ConversionDirectory directory() {
        return ConversionDirectory.beside(settings.file().postgresql().dataDir());
    }

    Path source() {
        return settings.source().orElseThrow().toAbsolutePath();
    }

    /** Creates a directory, which only the agent's user can enter. */
    void createDirectory(Path below) throws IOException {
        Files.createDirectories(below);
        Files.setPosixFilePermissions(directory().path(), PosixFilePermissions.fromString("rwx------"));
        for (Path made = below; made.startsWith(directory().path()); made = Objects.requireNonNull(made.getParent())) {
            DurableFile.syncParent(made);
        }
    }

    void write(Path file, String text) throws IOException {
        createDirectory(Objects.requireNonNull(file.getParent()));
        AtomicFile.write(file, text, false);
        DurableFile.syncParent(file);
    }

    Optional<String> overrides() throws IOException {
        Path file = directory().overrides();
        return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
    }

    void setOverrides(Optional<String> text) throws IOException {
        Path file = directory().overrides();
        if (text.isPresent()) {
            write(file, text.get());
        } else if (Files.deleteIfExists(file)) {
            DurableFile.syncParent(file);
        }
    }

    boolean awaitsLink() throws IOException {
        return overrides().filter(text -> text.endsWith(FINISHED)).isPresent();
    }

    /** The operator's file without the overrides, so that a repeated stage finds the same in it. */
    Map<String, Object> ownDocument() {
        return settings.source()
                .filter(Files::isRegularFile)
                .map(file -> RawConfiguration.ofFile(file).document())
                .orElse(Map.of());
    }

    /** Writes the member's file with the overrides. Returns the command for what needs root. */
    Optional<String> finish() throws IOException {
        var commands = new ArrayList<String>();
        Optional<AgentUnit> unit = AgentUnit.withFile(AgentUnit.ofThisHost(), source());
        if (unit.isPresent()) {
            PatroniPackage.unitCommand(Path.of("/"), unit.get().name()).ifPresent(commands::add);
        }
        putInPlace().ifPresent(commands::add);
        return Optional.of(String.join(" && ", commands)).filter(line -> !line.isEmpty());
    }

    /** Returns the command that puts the file in place, if that needs root. */
    private Optional<String> putInPlace() throws IOException {
        Path file = directory().file();
        boolean isLinked = Files.exists(file) && Files.isSameFile(source(), file);
        write(
                file,
                Yaml.write(
                        RawConfiguration.load(Optional.of(source()), Map.of()).document()));
        if (!isLinked && !Files.isWritable(source().resolveSibling(""))) {
            setOverrides(overrides().map(text -> text + FINISHED));
            return Optional.of(linkCommand());
        }
        if (!isLinked) {
            AtomicFile.write(
                    source().resolveSibling(source().getFileName() + BACKUP_SUFFIX),
                    Files.readAllBytes(source()),
                    false);
            Path link = source().resolveSibling(source().getFileName() + ".new");
            Files.deleteIfExists(link);
            DurableFile.rename(Files.createSymbolicLink(link, file), source());
        }
        setOverrides(Optional.empty());
        return Optional.empty();
    }

    String linkCommand() {
        return ShellWords.line(List.of(
                        "ln", "-sfb", "-S", BACKUP_SUFFIX, directory().file().toString(), source().toString()))
                + " && " + ShellWords.line(List.of("rm", directory().overrides().toString()));
    }
}
