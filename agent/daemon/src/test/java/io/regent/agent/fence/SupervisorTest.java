package io.regent.agent.fence;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Await;
import io.regent.Kill;
import io.regent.Spec;
import io.regent.agent.clock.BootTimeClock;
import io.regent.dcs.Deadline;
import io.regent.postgres.server.BusyArchiver;
import io.regent.settings.LeaseTiming;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The real script, and processes that only look like a server. That nothing happened at a point is known when a second server, watched
 * until a little later, has been ended.
 */
@Execution(ExecutionMode.CONCURRENT)
class SupervisorTest {

    private static final Duration SOON = Duration.ofMillis(600);
    /** Long enough for a supervisor that listens to hear what comes before it, also on a machine that has much else to do. */
    private static final Duration IN_A_WHILE = Duration.ofSeconds(6);

    private static final Duration LATER = Duration.ofMinutes(10);
    /** The clock of the script counts in hundredths, it looks every second at the least and at the deadline, and SIGKILL comes 0.3 s later. */
    private static final Duration LATEST = Duration.ofSeconds(1);
    /** A busy machine may make one late, but not each of several. */
    private static final int ATTEMPTS = 10;

    @TempDir
    Path directory;

    private final BootTimeClock clock = new BootTimeClock();
    private volatile Duration grace = LeaseTiming.DEFAULT.grace();
    private MockServer server;
    private MockServer witness;
    private Supervisor supervisor;
    private Supervisor watch;

    @BeforeEach
    void begin() throws IOException {
        server = new MockServer(directory, "data");
        witness = new MockServer(directory, "witness");
        supervisor = supervisorOf(server);
        watch = supervisorOf(witness);
    }

    @AfterEach
    void end() {
        server.close();
        witness.close();
        Await.until(() -> {
            // a supervisor that still has much to read does not hear it at once
            supervisor.shutDown();
            watch.shutDown();
            return server.supervisors().isEmpty() && witness.supervisors().isEmpty();
        });
    }

    @Test
    @Spec("LES-045")
    void every_process_of_the_server_is_ended_at_the_deadline() throws IOException {
        boolean inOrder = false;
        for (int attempt = 0; attempt < ATTEMPTS && !inOrder; attempt++) {
            try (var first = new MockServer(directory, "first" + attempt);
                    var second = new MockServer(directory, "second" + attempt)) {
                inOrder = endsBefore(first, second);
            }
        }
        assertThat(inOrder)
                .as("ended before a server whose point comes %s later", LATEST)
                .isTrue();
    }

    /** A busy machine delays both supervisors alike. */
    private boolean endsBefore(MockServer first, MockServer second) throws IOException {
        Deadline point = Deadline.after(clock.nanos(), SOON);
        supervisorOf(first).arm(point);
        supervisorOf(second).arm(Deadline.after(clock.nanos(), SOON.plus(LATEST)));

        Await.until(() -> !first.isAnyAlive());
        boolean inOrder = second.isAnyAlive();
        assertThat(point.passedAt(clock.nanos())).as("not before the point").isTrue();

        Await.until(() -> first.supervisors().isEmpty()
                && !second.isAnyAlive()
                && second.supervisors().isEmpty());
        return inOrder;
    }

    @Test
    void the_archiving_processes_of_the_fenced_server_are_ended() throws Exception {
        Process own = pgBackRest("--pg1-path=" + server.data(), "archive-push:async");
        Process other = pgBackRest("--pg1-path=" + server.data() + "2", "archive-push:async");
        Process backup = pgBackRest("--pg1-path=" + server.data(), "backup");
        try {
            startSupervisor();
            armed(SOON);
            Await.until(() -> server.supervisors().isEmpty());

            assertThat(own.onExit()).succeedsWithin(Duration.ofSeconds(20));
            assertThat(List.of(other, backup)).allMatch(Process::isAlive);
        } finally {
            List.of(own, other, backup).forEach(Process::destroyForcibly);
        }
    }

    /** On a busy host the supervisor can lose the CPU between its signal and its look at the processes. */
    @Test
    void fencing_is_reported_when_the_server_exits_at_the_first_signal() throws Exception {
        server.close();
        Process postmaster = server.startsAndHangs();
        RuntimeDirectory run = RuntimeDirectory.of(Optional.of(directory.resolve("run")));
        Fifo.create(pipe());
        ProcessBuilder slow = script();
        slow.environment().put("BASH_FUNC_kill%%", "() { builtin kill -s KILL $3; sleep 0.5; }");
        Process running = slow.start();
        var identity = server.starting().orElseThrow();

        Files.writeString(pipe(), "arm 1 %d %d\n".formatted(identity.pid(), identity.startTicks()));

        assertThat(running.waitFor()).isZero();
        assertThat(postmaster.waitFor()).isNotZero();
        assertThat(run.fencingReport(server.data())).content().contains("the supervisor stopped PostgreSQL");
    }

    @Test
    void the_archive_command_of_an_orphaned_archiver_is_ended() throws Exception {
        try (var archiver = BusyArchiver.in(server.data(), directory)) {
            startSupervisor();
            armed(SOON);

            Await.until(() -> !archiver.commandRuns());
        }
    }

    private Process pgBackRest(String option, String command) throws IOException {
        Path program = Files.createTempDirectory(directory, "bin").resolve("pgbackrest");
        Files.createSymbolicLink(program, Path.of("/bin/sh"));
        Process process = new ProcessBuilder(program.toString(), "-c", "echo; read line", option, command).start();
        assertThat(process.getInputStream().read()).isEqualTo('\n');
        return process;
    }

    @Test
    void a_renewal_moves_the_deadline() {
        startSupervisor();
        armed(IN_A_WHILE);
        armed(LATER);

        assertThatTheServerOutlives(IN_A_WHILE);
    }

    @Test
    void agents_that_share_a_folder_start_their_supervisors_at_the_same_time() throws Exception {
        int agents = 8;
        var together = new CyclicBarrier(agents);
        try (var threads = Executors.newFixedThreadPool(agents)) {
            List<Callable<SupervisorProcess.SendResult>> starts = IntStream.range(0, agents)
                    .mapToObj(i -> (Callable<SupervisorProcess.SendResult>) () -> {
                        together.await();
                        return startsAndEnds(directory.resolve("data" + i));
                    })
                    .toList();

            for (Future<SupervisorProcess.SendResult> start : threads.invokeAll(starts)) {
                assertThat(start.get()).isEqualTo(SupervisorProcess.SendResult.SENT);
            }
        }
    }

    private SupervisorProcess.SendResult startsAndEnds(Path data) throws IOException {
        var script = new SupervisorScript(new RuntimeDirectory(directory.resolve("run")), data, MockServer.PROGRAM);
        try (Fifo pipe = script.connect()) {
            SupervisorProcess.SendResult sent = pipe.send("exit");
            Await.until(() -> script.pid().isEmpty());
            return sent;
        }
    }

    @Test
    void nothing_happens_after_it_was_disarmed() {
        startSupervisor();
        armed(IN_A_WHILE);
        supervisor.disarm();

        assertThatTheServerOutlives(IN_A_WHILE);
    }

    @Test
    void a_postmaster_that_was_started_at_another_time_is_left_alone() {
        server.pretendsToHaveStartedEarlier();
        startSupervisor();
        armed(SOON);

        Await.until(() -> server.supervisors().isEmpty());

        assertThat(server.isAnyAlive()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "postgres, postgres",
        "postgres, postmaster",
        "numa-wrapper, postgres",
        "/opt/edb/bin/edb-postgres, edb-postgres"
    })
    void children_of_a_dead_postmaster_are_ended(String configured, String running) throws IOException {
        server.close();
        server = new MockServer(directory, "named", running);
        supervisor = supervisorOf(server, configured);
        server.losesItsPostmaster();
        armed(SOON);

        Await.until(() -> !server.isAnyAlive());
    }

    @Test
    void a_server_that_is_being_started_is_ended_whichever_it_is() {
        server.pretendsToHaveStartedEarlier();
        armed(SOON);
        supervisor.registerStartingServer();

        Await.until(() -> !server.isAnyAlive());
    }

    @Test
    void a_start_that_hangs_before_it_is_a_postmaster_is_ended() throws IOException {
        armed(LATER);
        Process hung = server.startsAndHangs();
        supervisor.registerStartingServer();
        armed(SOON);

        Await.until(() -> !hung.isAlive());
    }

    @Test
    @Spec("IF-002")
    void the_next_agent_takes_the_living_supervisor_over() throws IOException {
        startSupervisor();
        var before = server.supervisors();
        armed(IN_A_WHILE);

        supervisor = supervisorOf(server);
        armed(LATER);

        assertThatTheServerOutlives(IN_A_WHILE);
        assertThat(server.supervisors()).isEqualTo(before);
    }

    @Test
    void an_agent_that_sees_a_standby_leaves_armed_what_its_predecessor_armed() throws IOException {
        startSupervisor();
        armed(SOON);

        supervisor = supervisorOf(server);
        supervisor.disarmForStandby();

        Await.until(() -> !server.isAnyAlive());
    }

    @Test
    void a_supervisor_of_another_release_is_replaced_by_one_that_has_the_deadline() throws IOException {
        Process outdated = outdatedSupervisor(LATER);

        armed(IN_A_WHILE);

        Await.until(() -> !outdated.isAlive());
        assertThat(outdated.exitValue()).as("killed, and not ended by fencing").isNotZero();
        Await.until(() -> !server.isAnyAlive());
    }

    @Test
    void a_supervisor_of_another_release_stays_while_only_it_knows_the_deadline() throws IOException {
        Process outdated = outdatedSupervisor(IN_A_WHILE);

        supervisor.start();
        supervisor.disarmForStandby();

        Await.until(() -> !server.isAnyAlive() && !outdated.isAlive());
        assertThat(outdated.exitValue()).isZero();
    }

    @Test
    void a_supervisor_of_another_release_fences_if_its_replacement_cannot_start() throws IOException {
        Process outdated = outdatedSupervisor(LATER);
        Files.createDirectories(pipe().resolveSibling("supervisor.sh/in-the-way"));

        armed(SOON);

        Await.until(() -> !server.isAnyAlive() && !outdated.isAlive());
        assertThat(outdated.exitValue()).isZero();
    }

    /** An armed supervisor with the first argument of release 0.4.0. */
    private Process outdatedSupervisor(Duration left) throws IOException {
        Fifo.create(pipe());
        Process process = script().start();
        var postmaster = server.postmaster().orElseThrow();
        double uptime =
                Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ", -1)[0]);
        Files.writeString(
                pipe(),
                "arm %d %d %d\n"
                        .formatted(
                                Math.round((uptime + left.toSeconds()) * 100),
                                postmaster.pid(),
                                postmaster.startTicks()));
        return process;
    }

    private ProcessBuilder script() {
        Path script = Path.of("src/main/resources/io/regent/agent/fence/supervisor.sh");
        return new ProcessBuilder(
                "bash", script.toString(), "1", server.data().toString(), MockServer.PROGRAM, pipe().toString());
    }

    @Test
    void a_supervisor_that_was_killed_is_started_again() {
        startSupervisor();
        server.supervisors().forEach(ProcessHandle::destroyForcibly);
        Await.until(() -> server.supervisors().isEmpty());

        armed(SOON);

        Await.until(() -> !server.isAnyAlive());
    }

    @Test
    void a_supervisor_that_was_killed_before_it_listened_is_started_again_at_the_next_command() {
        armed(LATER);
        Await.until(() -> !server.supervisors().isEmpty());
        server.supervisors().forEach(ProcessHandle::destroyForcibly);
        Deadline point = armed(SOON);

        Await.until(() -> {
            supervisor.arm(point);
            return !server.isAnyAlive();
        });
    }

    @Test
    void a_supervisor_that_does_not_read_blocks_nobody_and_then_obeys_the_last_command() throws Exception {
        startSupervisor();
        long pid = server.supervisors().getFirst().pid();
        Kill.send("STOP", pid);

        IntStream.range(0, 100).forEach(i -> armed(IN_A_WHILE));
        armed(LATER);
        assertThatTheWitnessIsEndedAfter(IN_A_WHILE);
        Kill.send("CONT", pid);
        IntStream.range(0, 5_000).forEach(i -> armed(LATER));

        assertThat(server.isAnyAlive()).isTrue();
    }

    /** A short lease asks for less time; that a longer one is heard shows without a stopwatch. */
    @Test
    void the_agent_sets_the_grace_period() throws Exception {
        grace = LATER;
        startSupervisor();
        Kill.send("STOP", server.postmaster().orElseThrow().pid());
        armed(Duration.ZERO);
        grace = LeaseTiming.DEFAULT.grace();

        assertThatTheWitnessIsEndedAfter(SOON.multipliedBy(2));

        assertThat(server.isAnyAlive()).isTrue();
    }

    /** The script waits for a second at a time, and on a busy machine such a wait ends in the middle of a line. */
    @Test
    void a_line_that_arrives_in_two_parts_is_heard() throws IOException {
        startSupervisor();
        try (var pipe = Files.newOutputStream(pipe(), StandardOpenOption.WRITE)) {
            pipe.write("ex".getBytes(StandardCharsets.US_ASCII));
            assertThatTheWitnessIsEndedAfter(SOON);
            pipe.write("it\n".getBytes(StandardCharsets.US_ASCII));

            Await.until(() -> server.supervisors().isEmpty());
        }
        assertThat(server.isAnyAlive()).isTrue();
    }

    @Test
    void it_goes_when_its_agent_has_gone_and_nothing_is_armed() throws IOException {
        startSupervisor();
        supervisor.disarm();

        try (Fifo pipe = Fifo.open(pipe()).orElseThrow()) {
            pipe.send("agent %d 1".formatted(ProcessHandle.current().pid()));
        }

        Await.until(() -> server.supervisors().isEmpty());
        assertThat(server.isAnyAlive()).isTrue();
    }

    /** Starts one. It is there before it listens, and it listens before the agent has said what it had to say. */
    private void startSupervisor() {
        armed(LATER);
        Await.until(() -> {
            try (Fifo pipe = Fifo.open(pipe()).orElse(null)) {
                return pipe != null && server.supervisors().size() == 1 && nobodyConnects();
            } catch (IOException e) {
                return false;
            }
        });
    }

    private static boolean nobodyConnects() {
        return Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("supervisor"));
    }

    private Path pipe() {
        return new RuntimeDirectory(directory.resolve("run")).fifo(server.data());
    }

    private Deadline armed(Duration left) {
        Deadline point = Deadline.after(clock.nanos(), left);
        supervisor.arm(point);
        return point;
    }

    private void assertThatTheServerOutlives(Duration point) {
        assertThatTheWitnessIsEndedAfter(point);
        assertThat(server.isAnyAlive()).isTrue();
    }

    private void assertThatTheWitnessIsEndedAfter(Duration point) {
        watch.arm(Deadline.after(clock.nanos(), point.plus(SOON)));
        Await.until(() -> !witness.isAnyAlive());
    }

    private Supervisor supervisorOf(MockServer watched) throws IOException {
        return supervisorOf(watched, MockServer.PROGRAM);
    }

    private Supervisor supervisorOf(MockServer watched, String program) throws IOException {
        return Supervisor.of(
                clock,
                () -> watched,
                () -> grace,
                watched.data(),
                program,
                Optional.of(directory.resolve("run")),
                Optional::empty);
    }
}
