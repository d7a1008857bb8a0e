package io.regent.it.harness;

import static io.regent.it.harness.WaitFor.WAIT_LIMIT;

import io.regent.FreePorts;
import io.regent.dcs.DynamicConfig;
import io.regent.transport.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** One member: a Regent or Patroni agent, and the PostgreSQL server that it manages. */
public final class Node implements AutoCloseable {

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration BUSY_AGENT_TIMEOUT = Duration.ofSeconds(15);
    /**
     * Delays JIT compilation. The launcher makes the JVM compile early, which speeds up a switchover by some milliseconds, but wastes CPU time in a test's
     * agent, which lives for a minute.
     */
    private static final String DELAYED_JIT_OPTION = "-XX:CompileThresholdScaling=10";

    private final Workspace workspace;
    private final String scope;
    private final String name;
    private final String api;
    private final int restPort;
    private final int postgresPort;
    private final Path configuration;
    private final Path dataDirectory;
    private Product product;
    private String dcsSection = "";
    private @Nullable ChildProcess agent;

    Node(
            Workspace workspace,
            Product product,
            String scope,
            String name,
            String dcsSection,
            TestClusterSettings settings) {
        this(workspace, product, scope, name, writeConfiguration(workspace, scope, name, dcsSection, settings));
        this.dcsSection = dcsSection;
    }

    /** A member whose configuration exists. */
    Node(Workspace workspace, Product product, String scope, String name, NodeLayout layout) {
        this.workspace = workspace;
        this.product = product;
        this.scope = scope;
        this.name = name;
        this.api = layout.api();
        this.restPort = layout.restPort();
        this.postgresPort = layout.postgresPort();
        this.configuration = layout.configuration();
        this.dataDirectory = layout.dataDirectory();
    }

    private static NodeLayout writeConfiguration(
            Workspace workspace, String scope, String name, String dcsSection, TestClusterSettings settings) {
        int restPort = FreePorts.next();
        int port = FreePorts.next();
        Path file = workspace.write(
                name + ".yml",
                NodeConfiguration.yaml(scope, name, dcsSection, restPort, port, workspace.path("."), settings));
        return new NodeLayout("http://127.0.0.1:" + restPort, restPort, port, file, workspace.path(name));
    }

    public String name() {
        return name;
    }

    public Product product() {
        return product;
    }

    public int postgresPort() {
        return postgresPort;
    }

    public int restPort() {
        return restPort;
    }

    /** The URL of one endpoint of the agent, for example {@code /primary}. */
    public String url(String endpoint) {
        return api + endpoint;
    }

    /** The dynamic configuration that the agent serves, with the values of {@code regent.defaults}. */
    public JsonNode settingsInForce() throws IOException {
        var stored = new DynamicConfig(
                Json.parseObject(Rest.get(url("/config")).orFail()).orElseThrow());
        return new ObjectMapper().valueToTree(stored.inForce());
    }

    /** The agent's configuration file, which {@code regentctl} and {@code patronictl} read as well. */
    public Path configuration() {
        return configuration;
    }

    public Path dataDirectory() {
        return dataDirectory;
    }

    public Path log() {
        return workspace.log(name);
    }

    public void startAgent() {
        startAgent(Map.of());
    }

    /** Starts the agent with additional environment variables. */
    public void startAgent(Map<String, String> extraEnvironment) {
        startAgent(product.agent(), extraEnvironment);
    }

    /** Starts the agent of another installation. */
    public void startAgent(Path launcher) {
        startAgent(launcher, Map.of());
    }

    private void startAgent(Path launcher, Map<String, String> extraEnvironment) {
        var environment = new HashMap<>(product.environment());
        environment.putAll(HarnessMode.of(Map.of(), Map.of("REGENT_JAVA_OPTS", DELAYED_JIT_OPTION)));
        environment.putAll(extraEnvironment);
        environment.put("STATE_DIRECTORY", workspace.path(".").normalize().toString());
        agent = ChildProcess.start(
                List.of(launcher.toString(), configuration.toString()), environment, workspace.path("."), log());
    }

    /** The agent's decision journal. */
    public Path journal() {
        return workspace.path(scope + "-" + name + ".decisions.jsonl");
    }

    /** Starts a second agent with the same name and data directory, but another REST API port. */
    public ChildProcess startDuplicateAgent() {
        try {
            var yaml =
                    Files.readString(configuration).replace("127.0.0.1:" + restPort, "127.0.0.1:" + FreePorts.next());
            var file = workspace.write(name + "-twin.yml", yaml);
            return workspace.closeAtEnd(ChildProcess.start(
                    List.of(product.agent().toString(), file.toString()),
                    product.environment(),
                    workspace.path("."),
                    workspace.log(name + "-twin")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean agentAlive() {
        return agent != null && agent.alive();
    }

    public Pid agentPid() {
        return startedAgent().pid();
    }

    public void signalAgent(Pid.Signal signal) {
        startedAgent().send(signal);
    }

    /** Waits until the agent exits, and returns its exit code. */
    public int exitCode() {
        return startedAgent().awaitExit(WAIT_LIMIT);
    }

    /** Replaces this node's data directory with a new one from {@code initdb}, which has another system identifier. */
    public void replaceDataDirectoryWithNewCluster() {
        Shell.run("rm", "-rf", dataDirectory().toString()).orFail();
        Shell.runUnprivileged(
                        List.of(
                                PostgresBinaries.folder().resolve("initdb").toString(),
                                "-D",
                                dataDirectory().toString()),
                        product.environment())
                .orFail();
    }

    /** Sends SIGKILL to the agent only. */
    public void killAgent() {
        startedAgent().close();
    }

    /** Sends SIGKILL to the postmaster alone. */
    public void killPostgres() {
        postmaster().ifPresent(pid -> {
            pid.send(Pid.Signal.KILL);
            pid.awaitEnd(STOP_TIMEOUT);
        });
    }

    /** Kills the agent and PostgreSQL, as when the host is lost. */
    public void killAgentAndPostgres() {
        var postmaster = postmaster();
        killAgent();
        postmaster.ifPresent(pid -> {
            List<ProcessHandle> children = ProcessHandle.of(pid.number()).stream()
                    .flatMap(ProcessHandle::children)
                    .toList();
            pid.send(Pid.Signal.KILL);
            children.forEach(ProcessHandle::destroyForcibly);
            pid.awaitEnd(STOP_TIMEOUT);
        });
    }

    /** Kills the agent and PostgreSQL after writing WAL that no standby has received. After a failover the timelines diverge, so the node needs pg_rewind. */
    public void killBothWithUnsentWal() throws SQLException {
        var senders = Sql.query(this, "SELECT pid FROM pg_stat_replication WHERE application_name <> 'Regent'").stream()
                .map(pid -> new Pid(Long.parseLong(pid)))
                .toList();
        senders.forEach(sender -> sender.send(Pid.Signal.STOP));
        try (var connection = Sql.connect(this)) {
            Sql.execute(connection, "SET synchronous_commit = local");
            Sql.execute(connection, "CREATE TABLE never_sent ()");
        } finally {
            killAgentAndPostgres();
            senders.forEach(sender -> sender.send(Pid.Signal.KILL));
        }
    }

    /** Restarts PostgreSQL through the REST API. Retries while the agent is busy, as an operator would. */
    public void restartPostgres() {
        WaitFor.until("the restart of " + name, WAIT_LIMIT, () -> {
            Rest.post(url("/restart"), "{}").orFail();
            return true;
        });
    }

    /** Sends SIGTERM, on which the agent stops PostgreSQL, releases its lease and exits. Returns the exit code. */
    public int stop() {
        startedAgent().send(Pid.Signal.TERM);
        return startedAgent().awaitExit(WAIT_LIMIT);
    }

    /** Stops the agent, and starts the other product's agent with the same file. In a paused cluster, PostgreSQL keeps running meanwhile. */
    public void changeAgent(Product successor) {
        stop();
        product = successor;
        startAgent();
    }

    /** Replaces the DCS section of the configuration file, which takes effect at the next agent start. */
    public void changeDcs(String section) {
        try {
            workspace.write(
                    configuration.getFileName().toString(),
                    Files.readString(configuration).replace(dcsSection, section));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        dcsSection = section;
    }

    /** The postmaster of this node's data directory, if one runs. */
    public Optional<Pid> postmaster() {
        try (var lines = Files.lines(dataDirectory().resolve("postmaster.pid"))) {
            return lines.findFirst()
                    .map(line -> new Pid(Long.parseLong(line.strip())))
                    .filter(pid -> pid.commandLineContains(dataDirectory().toString()));
        } catch (IOException noPidFile) {
            return Optional.empty();
        }
    }

    /** Whether the agent's health check {@code /primary} returns 200. */
    public boolean isPrimaryByHealthCheck() {
        return status("/primary") == 200;
    }

    public String logText() {
        try {
            return Files.readString(log());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The agent log after the first {@code length} characters. */
    public String logText(int length) {
        return logText().substring(length);
    }

    /**
     * The HTTP status of an endpoint; 0 when the request fails or times out. In tests, an agent that is not frozen gets a longer timeout, because the machine
     * may be busy.
     */
    public int status(String endpoint) {
        boolean runs = agent != null && agent.pid().isRunning();
        return Rest.status(
                url(endpoint), HarnessMode.of(Rest.PROBE_TIMEOUT, runs ? BUSY_AGENT_TIMEOUT : Rest.PROBE_TIMEOUT));
    }

    @Override
    public void close() {
        if (agent != null) {
            agent.close();
        }
        // Also kill an agent that was not started through this harness.
        ProcessHandle.allProcesses()
                .map(process -> new Pid(process.pid()))
                .filter(pid -> pid.commandLineContains(product.processMarker())
                        && pid.commandLineContains(configuration.toString()))
                .forEach(pid -> pid.send(Pid.Signal.KILL));
        postmaster().ifPresent(pid -> {
            pid.send(Pid.Signal.QUIT);
            try {
                pid.awaitEnd(STOP_TIMEOUT);
            } catch (AssertionError timeout) {
                pid.send(Pid.Signal.KILL);
                throw timeout;
            }
        });
    }

    @Override
    public String toString() {
        return name;
    }

    private ChildProcess startedAgent() {
        return Objects.requireNonNull(agent, "the agent of " + name + " was never started");
    }
}
