package io.regent.it.torture;

import io.regent.it.harness.Product;
import io.regent.it.harness.Shell;
import io.regent.it.harness.Sql;
import io.regent.it.harness.UnprivilegedUser;
import io.regent.it.harness.WaitFor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Runs {@code regentctl} or {@code patronictl} like an operator who does not know about the other faults. */
final class Operator {

    private static final String WAIT_LIMIT = "60";
    private static final Duration RESUME_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration ADVICE_TIMEOUT = Duration.ofSeconds(150);
    /** The time that the members need to read a new setting, and to report a pending restart. */
    private static final Duration PROPAGATION_DELAY = Duration.ofSeconds(6);

    private static final Pattern RESULT =
            Pattern.compile("([Ss]witched over to \"|Success: restart on member )(h\\d)\"?");

    /**
     * Raises the CPU priority, with and without the kernel's autogroups. At the clients' priority, a command could miss a state that lasts a few seconds, or
     * time out.
     */
    private static final List<String> PRIORITY = List.of(
            "setsid",
            "--wait",
            "sh",
            "-c",
            "[ ! -e /proc/self/autogroup ] || echo -10 >/proc/self/autogroup; exec nice -n -10 \"$@\"",
            "sh");

    private final Product product;
    private final List<Host> hosts;
    private final List<Violation> unconfirmedResults = new CopyOnWriteArrayList<>();
    private final int originalTtl;
    private final Path file;
    private final RunLog log;
    private final List<Thread> jobs = new ArrayList<>();
    private Mode mode;
    private int maxConnections = DynamicConfiguration.MAX_CONNECTIONS;
    private int ttl;
    private boolean paused;

    /** @param folder gets the configuration file */
    Operator(TortureSetup setup, List<Host> hosts, Optional<Certificates> tls, Path folder, RunLog log) {
        this.product = setup.product();
        this.hosts = hosts;
        this.originalTtl = setup.ttl();
        this.ttl = originalTtl;
        this.mode = setup.mode();
        this.log = log;
        try {
            file = Files.writeString(
                    folder.resolve("operator.yml"),
                    "scope: %s\nname: operator\n%s%s"
                            .formatted(
                                    MemberFile.SCOPE,
                                    setup.dcsType().section(hosts.getFirst(), hosts, tls),
                                    tls.map(Certificates::ctlSection).orElse("")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command in the background, and verifies the success that it reports. */
    void runAndVerifyInBackground(String command, String... arguments) {
        inBackground(() -> verify(run(command, arguments).output()));
    }

    /** Watches {@code list} until the member streams, and reinitializes the member only if {@code list} tells the operator to. */
    void reinitIfAdvised(Host member) {
        var streams = Pattern.compile("\\| %s .*\\| streaming".formatted(member));
        var advised = Pattern.compile("%s\\b.*regentctl reinit".formatted(member));
        double end = log.now() + ADVICE_TIMEOUT.toSeconds();
        while (log.now() < end) {
            // The member key from before the fault expires meanwhile.
            LockSupport.parkNanos(PROPAGATION_DELAY.toNanos());
            String list = table().output();
            if (advised.matcher(list).find()) {
                log.print("  list advises to reinitialize " + member);
                if (succeeds("reinit", member.toString(), "--force", "--discard-newer-wal")) {
                    return;
                }
            } else if (streams.matcher(list).find()) {
                return;
            }
        }
    }

    /** Watches {@code list} until it says that the member keeps commits, and discards them. Returns whether it did. */
    boolean rejoinIfAdvised(Host member) {
        double end = log.now() + ADVICE_TIMEOUT.toSeconds();
        while (log.now() < end) {
            LockSupport.parkNanos(PROPAGATION_DELAY.toNanos());
            if (table().output().contains(member + " stays stopped")) {
                return succeeds("rejoin", member.toString(), "--force");
            }
        }
        return false;
    }

    void pause() {
        paused = true;
        runAndVerifyInBackground("pause");
    }

    void changeTtl() {
        ttl = ttl == 25 ? 40 : 25;
        runAndVerifyInBackground("edit-config", "--force", "--set", "ttl=" + ttl);
    }

    void changeSynchronousMode() {
        mode = mode == Mode.SYNC ? Mode.QUORUM : Mode.SYNC;
        runAndVerifyInBackground("edit-config", "--force", "--set", "synchronous_mode=" + mode.setting());
    }

    /** Changes a parameter that needs a restart, and restarts the members with a pending restart. */
    void changeParameter() {
        maxConnections = 2 * DynamicConfiguration.MAX_CONNECTIONS + 10 - maxConnections;
        inBackground(() -> {
            run("edit-config", "--force", "--pg", "max_connections=" + maxConnections);
            LockSupport.parkNanos(PROPAGATION_DELAY.toNanos());
            verify(run("restart", "--pending", "--force").output());
        });
    }

    /** Waits for the background commands, then ends a pause and resets a changed {@code ttl}. */
    void finish() {
        try {
            for (Thread job : jobs) {
                job.join();
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted", e);
        }
        jobs.clear();
        if (paused) {
            WaitFor.until("the pause to be over", RESUME_TIMEOUT, this::resume);
            paused = false;
        }
        if (ttl != originalTtl) {
            WaitFor.until(
                    "the ttl to be set back",
                    RESUME_TIMEOUT,
                    () -> succeeds("edit-config", "--force", "--set", "ttl=" + originalTtl));
            ttl = originalTtl;
        }
    }

    /** Logs and returns the extended list. */
    String list() {
        return run("list", "--extended").output();
    }

    /** The prediction for the loss of a site. */
    JsonNode whatIf(String site) {
        return json(run("what-if", "--site", site, "--format", "json").output()).path(0);
    }

    /** The findings of {@code doctor}, which is repeated when it times out on a busy machine. */
    JsonNode doctor() {
        return WaitFor.value(
                "the report of doctor",
                WaitFor.WAIT_LIMIT,
                () -> Optional.of(
                        json(run("doctor", "--format", "json").output()).path("findings")));
    }

    /** Repeats a switchover that is refused, as long as this member is the leader. */
    void switchOverFrom(Host leader) {
        WaitFor.until("a switchover from " + leader, WaitFor.WAIT_LIMIT, () -> {
            var result = run("switchover", "--leader", leader.toString(), "--force");
            return RESULT.matcher(result.output()).find() || result.output().contains("is not the leader");
        });
    }

    void resolveSlot(String slot) {
        WaitFor.until(
                "the gap of %s to be resolved".formatted(slot),
                RESUME_TIMEOUT,
                () -> succeeds("resolve-slot", slot, "--force"));
    }

    private static JsonNode json(String output) {
        try {
            return new ObjectMapper()
                    .readTree(output.lines()
                            .filter(line -> line.startsWith("[") || line.startsWith("{"))
                            .findFirst()
                            .orElse(output));
        } catch (JacksonException e) {
            throw new IllegalStateException("not JSON: " + output, e);
        }
    }

    /** Runs {@code list} without options, which is an operator's first command. */
    Shell.Result table() {
        return run("list");
    }

    /** Checks as a client, at once, each switchover and restart that the output of a command reports as done. */
    void verify(String output) {
        RESULT.matcher(output).results().forEach(result -> {
            var host = hosts.stream()
                    .filter(candidate -> candidate.toString().equals(result.group(2)))
                    .findFirst()
                    .orElseThrow();
            boolean restarted = result.group(1).startsWith("Success:");
            try (var connection = ServerConnections.connect(host)) {
                if (!restarted
                        || Sql.query(connection, "SELECT pg_is_in_recovery()").equals(List.of("f"))) {
                    Sql.execute(connection, "INSERT INTO by_route VALUES ('operator')");
                }
            } catch (SQLException e) {
                unconfirmedResults.add(unconfirmedResult(result.group(), e));
            }
        });
    }

    /** The violation for a reported success that a client could not confirm. A timeout counts only as a missed time bound. */
    static Violation unconfirmedResult(String reported, SQLException error) {
        // the driver's login timeout has no cause
        boolean timedOut = error.getCause() instanceof SocketTimeoutException
                || "Connection attempt timed out.".equals(error.getMessage());
        return new Violation(
                "not truthful: the command said '%s', but a client there got: %s"
                        .formatted(reported, error.getMessage()),
                timedOut);
    }

    /** The reported successes that a client could not see, since the last call. */
    List<Violation> takeUnconfirmedResults() {
        var taken = List.copyOf(unconfirmedResults);
        unconfirmedResults.clear();
        return taken;
    }

    /** The extended list with tabs between the cells, and a line for each member however wide it is. */
    String rows() {
        return run("list", "--extended", "--format", "tsv").output();
    }

    /** Also succeeds if the cluster is not paused, because the earlier {@code pause} may have failed to write to the DCS. */
    private boolean resume() {
        var result = run("resume");
        return result.code() == 0 || result.output().contains("Cluster is not paused");
    }

    private void inBackground(Runnable job) {
        jobs.add(Thread.startVirtualThread(job));
    }

    private boolean succeeds(String command, String... arguments) {
        return run(command, arguments).code() == 0;
    }

    private Shell.Result run(String command, String... arguments) {
        var commandLine = new ArrayList<>(
                List.of("timeout", WAIT_LIMIT, product.cliProgram().toString(), "-c", file.toString(), command));
        commandLine.add(MemberFile.SCOPE);
        commandLine.addAll(List.of(arguments));
        double startedAt = log.now();
        var result = Shell.run(
                Stream.concat(PRIORITY.stream(), UnprivilegedUser.unprivileged(commandLine).stream())
                        .toList(),
                Map.of(
                        "COLUMNS", "250",
                        "HOME", "/tmp",
                        "LC_ALL", "C.UTF-8",
                        "REGENT_JAVA_HOME", System.getProperty("java.home")));
        log.logDetail("%s %s: exit code %d after %.1f s%n%s"
                .formatted(
                        command,
                        String.join(" ", arguments),
                        result.code(),
                        log.now() - startedAt,
                        result.output().stripTrailing().indent(8)));
        return result;
    }
}
