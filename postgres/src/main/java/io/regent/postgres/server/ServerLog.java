package io.regent.postgres.server;

import io.regent.postgres.PostgresSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What the server says in its log: on its standard error, and in the files of its logging collector. */
record ServerLog(PostgresSettings settings) {

    private static final int TAIL = 1 << 16;

    /** How long each file of the log was at a moment. */
    record Position(Map<Path, Long> sizes) {

        static final Position BEGINNING = new Position(Map.of());
    }

    Position end() throws IOException {
        var sizes = new HashMap<Path, Long>();
        for (Path file : files().keySet()) {
            sizes.put(file, Files.size(file));
        }
        return new Position(sizes);
    }

    /** Why the server does not live, in as few words as it takes. */
    String complaintSince(Position position) {
        String complaint = Complaint.in(linesSince(position));
        return complaint.isEmpty() ? "no error message found in " + settings.serverLog() : complaint;
    }

    List<String> linesSince(Position position) {
        try {
            var lines = new ArrayList<String>();
            for (Map.Entry<Path, ServerLogFormat> file : files().entrySet()) {
                long from = position.sizes().getOrDefault(file.getKey(), 0L);
                lines.addAll(file.getValue().lines(tail(file.getKey(), from)));
            }
            return lines;
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }

    private static String tail(Path file, long from) throws IOException {
        try (var channel = Files.newByteChannel(file)) {
            channel.position(Math.max(from, channel.size() - TAIL));
            byte[] text = Channels.newInputStream(channel).readNBytes(TAIL);
            return new String(text, StandardCharsets.UTF_8).strip();
        }
    }

    /** The collector notes in {@code current_logfiles} where it writes, a line for each form, of which one is enough. */
    private Map<Path, ServerLogFormat> files() throws IOException {
        var files = new LinkedHashMap<Path, ServerLogFormat>();
        files.put(settings.serverLog(), ServerLogFormat.STDERR);
        Path current = settings.dataDir().resolve("current_logfiles");
        List<String> collected = Files.isReadable(current) ? Files.readAllLines(current) : List.of();
        Stream.of(ServerLogFormat.values())
                .flatMap(format -> collected.stream()
                        .filter(line -> line.startsWith(format.word() + " "))
                        .map(line -> Map.entry(
                                settings.dataDir()
                                        .resolve(line.substring(format.word().length() + 1)),
                                format)))
                .findFirst()
                .ifPresent(log -> files.put(log.getKey(), log.getValue()));
        files.keySet().removeIf(file -> !Files.isReadable(file));
        return files;
    }
}
