package io.regent.ctl.patroni;

import io.regent.postgres.wal.Lsn;
import io.regent.transport.json.Json;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * WAL-E where it is installed, else WAL-G, which reads the same archive.
 *
 * @param program its file
 * @param options that stand before every command
 * @param variables all that it finds in its environment
 */
record BackupProgram(Path program, List<String> options, Map<String, String> variables) {

    private static final String WAL_E = "wal-e";
    private static final String WAL_G = "wal-g";
    private static final String LATEST = "LATEST";

    /** In the name of a segment: where the identifier of its log begins, and its number there. */
    private static final int IDENTIFIER = 8;

    private static final int NUMBER = 16;
    private static final int SEGMENT_BITS = 24;

    /** What is known of the latest backup. */
    sealed interface Latest {

        /**
         * It is there.
         *
         * @param bytes that are restored
         * @param start from where on the log is needed
         */
        record Backup(long bytes, Lsn start) implements Latest {}

        /** There is none. */
        record None(String reason) implements Latest {}

        /** Nobody says. */
        record Unknown(String reason) implements Latest {}
    }

    /**
     * Looks for a program.
     *
     * @param folder with a file for each variable, as envdir(8) reads it
     * @param byInstanceRole whether WAL-E logs in as the instance; WAL-G does so by itself
     * @param environment below the variables of the folder
     * @throws IOException when there is none, or the folder cannot be read
     */
    static BackupProgram find(Path folder, boolean byInstanceRole, Map<String, String> environment) throws IOException {
        Map<String, String> variables = variables(folder, environment);
        Path program = SearchPath.of(variables).find(WAL_E, WAL_G);
        boolean tellsRole = byInstanceRole && program.endsWith(WAL_E);
        return new BackupProgram(program, tellsRole ? List.of("--aws-instance-profile") : List.of(), variables);
    }

    /**
     * Looks for the latest backup.
     *
     * @throws IOException when the program cannot be run
     */
    Latest latest() throws IOException {
        boolean isWalG = program.endsWith(WAL_G);
        Process process = start(
                isWalG ? List.of("backup-list", "--detail", "--json") : List.of("backup-list", "--detail", LATEST));
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int code = end(process);
        if (code != 0) {
            return new Latest.Unknown("%s backup-list failed with exit code %d".formatted(program, code));
        }
        try {
            return isWalG ? ofWalG(output) : ofWalE(output);
        } catch (IllegalArgumentException e) {
            return new Latest.Unknown("%s backup-list: %s".formatted(program, e.getMessage()));
        }
    }

    /**
     * Restores the latest backup, for as long as that takes.
     *
     * @return the exit code of the program
     */
    int fetch(Path directory) throws IOException {
        return end(start(List.of("backup-fetch", directory.toString(), LATEST)));
    }

    /** Columns with a title each, between tabs. */
    private static Latest ofWalE(String table) {
        List<String> lines = table.lines().filter(line -> !line.isBlank()).toList();
        if (lines.size() != 2) {
            return new Latest.None(
                    lines.size() < 2 ? "WAL-E has no backup." : "WAL-E has more than one latest backup.");
        }
        List<String> titles = Arrays.asList(lines.getFirst().split("\t", -1));
        List<String> values = Arrays.asList(lines.getLast().split("\t", -1));
        String segment = value(titles, values, "wal_segment_backup_start");
        if (!segment.matches("[0-9A-F]{24}")) {
            throw new IllegalArgumentException("'" + segment + "' is not a WAL segment name");
        }
        long start = (Long.parseLong(segment.substring(IDENTIFIER, NUMBER), 16) << Integer.SIZE)
                + (Long.parseLong(segment.substring(NUMBER), 16) << SEGMENT_BITS)
                + Long.parseLong(value(titles, values, "wal_segment_offset_backup_start"));
        return new Latest.Backup(Long.parseLong(value(titles, values, "expanded_size_bytes")), new Lsn(start));
    }

    private static String value(List<String> titles, List<String> values, String title) {
        int column = titles.indexOf(title);
        if (column < 0 || column >= values.size()) {
            throw new IllegalArgumentException("the output has no " + title);
        }
        return values.get(column).strip();
    }

    /** The latest stands last. One that holds changes only is restored over a whole one, whose size counts then. */
    private static Latest ofWalG(String text) {
        List<Map<?, ?>> backups = Json.parseArray(text).orElse(List.of()).stream()
                .<Map<?, ?>>mapMulti((backup, found) -> {
                    if (backup instanceof Map<?, ?> map) {
                        found.accept(map);
                    }
                })
                .toList();
        if (backups.isEmpty()) {
            return new Latest.None("WAL-G has no backup.");
        }
        Map<?, ?> whole = backups.reversed().stream()
                .filter(backup -> !String.valueOf(backup.get("backup_name")).contains("_D_"))
                .findFirst()
                .orElse(backups.getLast());
        return new Latest.Backup(number(whole, "uncompressed_size"), new Lsn(number(backups.getLast(), "start_lsn")));
    }

    private static long number(Map<?, ?> backup, String field) {
        if (backup.get(field) instanceof Number number) {
            return number.longValue();
        }
        throw new IllegalArgumentException("the output has no " + field);
    }

    private Process start(List<String> arguments) throws IOException {
        boolean isAsked = arguments.getFirst().equals("backup-list");
        var builder = new ProcessBuilder(Stream.of(List.of(program.toString()), options, arguments)
                        .flatMap(List::stream)
                        .toList())
                .redirectInput(Redirect.from(Path.of("/dev/null").toFile()))
                .redirectOutput(isAsked ? Redirect.PIPE : Redirect.INHERIT)
                .redirectError(Redirect.INHERIT);
        builder.environment().clear();
        builder.environment().putAll(variables);
        return builder.start();
    }

    private static int end(Process process) throws IOException {
        try {
            return process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private static Map<String, String> variables(Path folder, Map<String, String> environment) throws IOException {
        var variables = new HashMap<>(environment);
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name =
                        Optional.ofNullable(file.getFileName()).orElseThrow().toString();
                if (name.startsWith(".") || name.contains("=")) {
                    continue;
                }
                String text = Files.readString(file, StandardCharsets.UTF_8);
                if (text.isEmpty()) {
                    variables.remove(name);
                } else {
                    variables.put(name, text.lines().findFirst().orElse("").replaceFirst("[ \t]+$", ""));
                }
            }
        }
        return variables;
    }
}
