package io.regent.agent.conversion;

import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.configuration.ServerConfiguration;
import io.regent.dcs.Cluster;
import io.regent.dcs.DcsBackends;
import io.regent.dcs.DcsSide;
import io.regent.dcs.HostPort;
import io.regent.operation.conversion.HostReport;
import io.regent.postgres.Authentication;
import io.regent.postgres.LoginRole;
import io.regent.postgres.files.AuthFileReader;
import io.regent.postgres.os.ShellWords;
import io.regent.postgres.sql.ServerEncryption;
import io.regent.settings.AgentSettings;
import io.regent.settings.ConversionDirectory;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds out what a member has, and what would keep a conversion from changing its configuration. It changes nothing. */
record HostSurvey(LiveSettings settings) {

    private static final int RAFT_PORTS_OFFERED = 10;
    private static final int RAFT_PORTS_TRIED = 100;

    HostReport report(Cluster cluster, Optional<HostReport.Repository> repository) throws IOException {
        AgentSettings file = settings.file();
        ServerEncryption server = ServerEncryption.of(ServerConfiguration.of(settings));
        List<String> raftAddresses = freeRaftAddresses();
        return new HostReport(
                file.dcs().name(),
                server.majorVersion(),
                Stream.of(
                                file.postgresql().connectAddress().host(),
                                file.restapi().connectAddress().host(),
                                "localhost",
                                "127.0.0.1")
                        .filter(HostPort::isValidInCertificate)
                        .distinct()
                        .toList(),
                raftAddresses,
                new HostReport.Security(
                        file.tls().isPresent(),
                        file.restapi().tls().isPresent(),
                        file.restapi().authentication().isPresent(),
                        server.hasOwnCertificate(),
                        keptSslMode(server)),
                new NewRoles(settings).survey(server, cluster),
                !PatroniPackage.withoutScripts(new MemberFiles(settings).ownDocument())
                        .isEmpty(),
                repository,
                new HostReport.Obstacles(fileObstacles(), apiCertificateObstacles(), dcsObstacles(raftAddresses)));
    }

    private Optional<String> keptSslMode(ServerEncryption server) throws IOException {
        Authentication logins = settings.file().postgresql().authentication();
        boolean isChosen = Stream.of(LoginRole.values())
                .flatMap(role -> logins.of(role).stream())
                .anyMatch(login -> login.options().containsKey("sslmode"));
        boolean hasPlainRules = new AuthFileReader(server.majorVersion())
                .lines(server.hbaFile()).stream().anyMatch(line -> line.strip().startsWith("hostnossl"));
        return isChosen || hasPlainRules
                ? Optional.of(logins.replication().options().getOrDefault("sslmode", "prefer"))
                : Optional.empty();
    }

    private List<String> freeRaftAddresses() {
        int first = DcsBackends.named(DcsSide.EMBEDDED_SECTION)
                .orElseThrow()
                .description()
                .port()
                .orElseThrow();
        return IntStream.range(first, first + RAFT_PORTS_TRIED)
                .filter(HostSurvey::isFree)
                .limit(RAFT_PORTS_OFFERED)
                .mapToObj(port ->
                        new HostPort(settings.file().restapi().connectAddress().host(), port).text())
                .toList();
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private List<String> fileObstacles() throws IOException {
        AgentSettings file = settings.file();
        var obstacles = new ArrayList<String>();
        if (file.citus().isPresent() || file.dcs().name().equals("kubernetes")) {
            return List.of(
                    "A Citus cluster, and a cluster on Kubernetes, can only get the defaults. Use --only defaults");
        }
        if (settings.source().filter(Files::isRegularFile).isEmpty()) {
            obstacles.add("The agent must have one configuration file, not a directory or only variables");
        }
        Stream.of("postgresql.data_dir", "restapi.", "ctl.", file.dcs().name() + ".")
                .flatMap(prefix -> file.configuration().raw().origins().entrySet().stream()
                        .filter(origin -> origin.getKey().startsWith(prefix)))
                .filter(origin -> origin.getValue().line() == 0)
                .map(origin -> "%s comes from the %s. Move it into the file, and restart the agent"
                        .formatted(origin.getKey(), origin.getValue()))
                .sorted()
                .forEach(obstacles::add);
        if (!file.postgresql().dataDir().isAbsolute()) {
            obstacles.add("postgresql.data_dir must be an absolute path");
        }
        ConversionDirectory directory =
                ConversionDirectory.beside(file.postgresql().dataDir());
        if (!Files.isWritable(
                Files.exists(directory.path())
                        ? directory.path()
                        : directory.path().resolveSibling(""))) {
            obstacles.add("The agent cannot write beside the data directory. Run there as root: "
                    + ShellWords.line(List.of(
                            "install",
                            "-d",
                            "-m",
                            "700",
                            "-o",
                            System.getProperty("user.name"),
                            directory.path().toString())));
        }
        if (new MemberFiles(settings).awaitsLink()) {
            obstacles.add("The file of the last conversion is not in place. Run there as root: "
                    + new MemberFiles(settings).linkCommand());
        }
        return List.copyOf(obstacles);
    }

    private List<String> apiCertificateObstacles() {
        AgentSettings file = settings.file();
        return file.restapi().tls().isEmpty()
                        || file.ctl().insecure()
                        || file.ctl()
                                .cacert()
                                .map(Path::of)
                                .filter(Files::isRegularFile)
                                .isPresent()
                ? List.of()
                : List.of("Set ctl.cacert to the file of your CA, so that the members can trust both CAs for a moment");
    }

    private List<String> dcsObstacles(List<String> raftAddresses) {
        AgentSettings file = settings.file();
        var obstacles = new ArrayList<String>();
        if (raftAddresses.isEmpty()) {
            obstacles.add("No port is free for the embedded DCS");
        }
        if (file.vip().replica().isPresent()) {
            obstacles.add(
                    "The lease of vip.replica cannot move. Remove that setting and restart the agent; set it again afterwards");
        }
        if (String.valueOf(file.dcs().settings().get("register_service")).equals("true")) {
            obstacles.add(
                    "Clients may find the primary by its Consul service, which would end. Turn consul.register_service off first");
        }
        return obstacles;
    }
}
