package io.regent.agent.generation;

import io.regent.dcs.DocumentPatch;
import io.regent.postgres.files.ConnectionWords;
import io.regent.postgres.files.Conninfo;
import io.regent.postgres.sql.ServerDescription;
import io.regent.settings.SecretSetting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A configuration with which the agent takes over a server that is running already. */
public final class RunningServer {

    /** What has a place of its own in the file. */
    private static final Set<String> PLACED = Set.of(
            "cluster_name", "listen_addresses", "port", "data_directory", "primary_conninfo", "primary_slot_name");

    /** What depends on the machine, so that it does not belong to all members. */
    private static final Set<String> LOCAL = Set.of(
            "archive_command",
            "restore_command",
            "archive_cleanup_command",
            "recovery_end_command",
            "ssl_passphrase_command",
            "hba_file",
            "ident_file",
            "config_file");

    /** Blanks that are not between quotes. */
    private static final Pattern BETWEEN_WORDS = Pattern.compile("\\s+(?=(?:[^\"]*\"[^\"]*\")*[^\"]*$)");

    private static final List<String> ROLES = List.of("SUPERUSER", "REPLICATION", "REWIND");

    private RunningServer() {}

    /**
     * The configuration; what the server does not tell comes from the environment.
     *
     * @param connection with which the server was asked
     * @throws IOException when a file of the server cannot be read
     */
    public static Map<String, Object> draft(
            Map<String, String> environment, ThisHost host, Conninfo connection, ServerDescription server)
            throws IOException {
        Map<String, Object> sample = ConfigurationTemplate.ofServer(
                understood(environment, server.majorVersion()), host, server.majorVersion());
        Map<String, Object> found = new LinkedHashMap<>();
        text(server, "cluster_name").ifPresent(scope -> found.put("scope", scope));
        found.put("postgresql", postgresql(environment, host, connection, server));
        found.put("bootstrap", Map.of("dcs", Map.of("postgresql", Map.of("parameters", parameters(server, false)))));
        return DocumentPatch.apply(SecretSetting.withoutReplaced(sample, found), found);
    }

    private static Map<String, Object> postgresql(
            Map<String, String> environment, ThisHost host, Conninfo connection, ServerDescription server)
            throws IOException {
        Map<String, Object> section = new LinkedHashMap<>();
        String port = text(server, "port").or(() -> connection.word("port")).orElse("5432");
        text(server, "listen_addresses")
                .map(hosts -> hosts.replace(" ", "") + ":" + port)
                .or(() -> unlessSaid(environment, "PATRONI_POSTGRESQL_LISTEN", host.at(port)))
                .ifPresent(listen -> section.put("listen", listen));
        unlessSaid(environment, "PATRONI_POSTGRESQL_CONNECT_ADDRESS", host.at(port))
                .ifPresent(address -> section.put("connect_address", address));
        server.dataDirectory().ifPresent(directory -> section.put("data_dir", directory.toString()));
        server.dataDirectory()
                .flatMap(RunningServer::programs)
                .ifPresent(directory -> section.put("bin_dir", directory.toString()));
        section.put("authentication", Map.of("superuser", superuser(connection)));
        // pg_hba.conf may treat the socket differently from TCP, so the agent logs in the way that has just worked.
        connection
                .word("host")
                .filter(where -> where.startsWith("/"))
                .ifPresent(_ -> section.put("use_unix_socket", true));
        section.put("parameters", parameters(server, true));
        section.put("pg_hba", lines(server.hbaFile()));
        section.put("pg_ident", lines(server.identFile()));
        section.values().removeIf(value -> value.equals(List.of()) || value.equals(Map.of()));
        return section;
    }

    /**
     * Where others reach this host, unless the environment says it. A server that listens to its own host only is of no use to them, so it is
     * to listen there, too.
     */
    private static Optional<String> unlessSaid(Map<String, String> environment, String variable, String address) {
        return environment.getOrDefault(variable, "").isBlank() ? Optional.of(address) : Optional.empty();
    }

    private static Optional<String> text(ServerDescription server, String parameter) {
        return Optional.ofNullable(server.parameters().get(parameter)).filter(value -> !value.isBlank());
    }

    private static Map<String, Object> parameters(ServerDescription server, boolean local) {
        Map<String, Object> parameters = new LinkedHashMap<>(server.parameters());
        parameters.keySet().removeIf(name -> PLACED.contains(name) || LOCAL.contains(name) != local);
        return parameters;
    }

    /** Whoever needed no password then needs none later. */
    private static Map<String, @Nullable Object> superuser(Conninfo connection) {
        Map<String, @Nullable Object> credentials = new LinkedHashMap<>(connection.words());
        credentials.keySet().removeAll(Set.of("host", "port", "dbname", "user"));
        connection.word("user").ifPresent(user -> credentials.put("username", user));
        credentials.putIfAbsent("password", null);
        return credentials;
    }

    /** The environment without the options of connections that this version does not know. */
    private static Map<String, String> understood(Map<String, String> environment, int majorVersion) {
        Map<String, String> understood = new LinkedHashMap<>(environment);
        for (String word : ConnectionWords.unknownTo(majorVersion)) {
            ROLES.forEach(role -> understood.remove("PATRONI_%s_%s".formatted(role, word.toUpperCase(Locale.ROOT))));
        }
        return understood;
    }

    /** The lines that count; comments stay in the old file, whatever their encoding. */
    private static List<String> lines(Optional<Path> file) throws IOException {
        if (file.isEmpty()) {
            return List.of();
        }
        return new String(Files.readAllBytes(file.get()), StandardCharsets.UTF_8)
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> BETWEEN_WORDS.matcher(line).replaceAll(" "))
                .toList();
    }

    /** Where the program of the running server lies; absent when this user may not know it. */
    private static Optional<Path> programs(Path dataDirectory) {
        try (Stream<String> lines = Files.lines(dataDirectory.resolve("postmaster.pid"))) {
            String pid = lines.findFirst().orElse("").strip();
            return Optional.ofNullable(Path.of("/proc", pid, "exe").toRealPath().getParent());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
