package io.regent.agent.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Await;
import io.regent.Spec;
import io.regent.agent.fake.FakeProcess;
import io.regent.agent.fake.ManualClock;
import io.regent.agent.fake.Samples;
import io.regent.postgres.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerProbesTest {

    private static final Duration LONG = Duration.ofSeconds(90);

    @TempDir
    Path data;

    private final ManualClock clock = new ManualClock();

    @Test
    void the_probe_leaves_no_file_in_a_data_directory_that_has_been_emptied() {
        new LocalDataDisk(() -> data).write();

        assertThat(data).isEmptyDirectory();
    }

    @Test
    void a_disk_that_accepts_writes_is_responsive() throws IOException {
        Files.createFile(data.resolve("postmaster.pid"));
        try (var probe = new DiskProbe(new LocalDataDisk(() -> data), clock)) {
            probe.watch(true);
            clock.advance(LONG);

            probe.start();

            Await.until(() -> probe.timeWithoutWrite().isZero());
            assertThat(data.resolve(".regent_probe")).exists();
        }
    }

    @Test
    void a_disk_is_unresponsive_for_as_long_as_it_hangs() {
        var gate = new CountDownLatch(1);
        var begun = new CountDownLatch(1);
        try (var probe = new DiskProbe(hangingDisk(begun, gate), clock)) {
            probe.watch(true);
            probe.start();
            Await.until(() -> begun.getCount() == 0);
            clock.advance(LONG);

            assertThat(probe.timeWithoutWrite()).isEqualTo(LONG);

            gate.countDown();
            Await.until(() -> probe.timeWithoutWrite().isZero());
        }
    }

    @Test
    void a_write_that_hangs_keeps_counting_while_the_server_stops_and_starts() {
        var gate = new CountDownLatch(1);
        var begun = new CountDownLatch(1);
        try (var probe = new DiskProbe(hangingDisk(begun, gate), clock)) {
            probe.watch(true);
            probe.start();
            Await.until(() -> begun.getCount() == 0);
            clock.advance(LONG);

            probe.watch(false);
            assertThat(probe.timeWithoutWrite()).isEqualTo(LONG);

            probe.watch(true);
            assertThat(probe.timeWithoutWrite()).isEqualTo(LONG);
            gate.countDown();
        }
    }

    @Test
    void the_time_for_which_the_host_was_suspended_is_not_held_against_the_disk() {
        var gate = new CountDownLatch(1);
        var begun = new CountDownLatch(1);
        try (var probe = new DiskProbe(hangingDisk(begun, gate), clock)) {
            probe.watch(true);
            clock.advance(LONG);
            assertThat(probe.timeWithoutWrite()).hasSeconds(5);

            probe.start();
            Await.until(() -> begun.getCount() == 0);
            clock.advance(Duration.ofSeconds(2));

            assertThat(probe.timeWithoutWrite()).hasSeconds(7);
            gate.countDown();
        }
    }

    private DataDisk hangingDisk(CountDownLatch begun, CountDownLatch gate) {
        return new LocalDataDisk(() -> {
            begun.countDown();
            return hanging(gate);
        });
    }

    @Test
    void the_disk_of_a_server_that_does_not_run_is_not_held_against_it() {
        try (var probe = new DiskProbe(new LocalDataDisk(() -> data), clock)) {
            clock.advance(LONG);

            assertThat(probe.timeWithoutWrite()).isZero();
        }
    }

    @Test
    void the_loop_is_woken_when_the_server_has_died_and_when_nothing_is_left_of_it() {
        var server = new FakeProcess();
        server.behave(FakeProcess.Manners.BACKEND_STAYS);
        var woken = new AtomicInteger();
        var ended = new AtomicBoolean();
        try (var watch = new PostmasterWatch(clock, server, ended::set, woken::incrementAndGet)) {
            watch.check();
            server.runAs(7);
            watch.check();
            assertThat(woken).hasValue(0);
            assertThat(ended).isFalse();

            server.signal(ServerProcess.Signal.KILL);
            watch.check();
            assertThat(woken).hasValue(1);
            assertThat(ended).isTrue();

            watch.check();
            assertThat(woken).hasValue(1);
            server.vanish();
            watch.check();
            assertThat(woken).hasValue(2);

            watch.check();
            assertThat(woken).hasValue(2);

            server.runAs(8);
            watch.check();
            assertThat(ended).isFalse();
        }
    }

    @Test
    @Spec("LES-074")
    void a_standby_that_does_not_stream_learns_why_and_one_that_does_asks_nobody() {
        var delay = new AtomicReference<Optional<String>>(Optional.empty());
        var probe = new StreamProbe(
                clock,
                (from, position) -> Optional.of("%s has nothing from %s on".formatted(from.name(), position.lsn())),
                delay::get,
                () -> Optional.of("could not load library"));
        probe.watch(Samples.standbyWithoutStream());

        probe.check();
        assertThat(probe.refusal()).contains("node-2 has nothing from 0/5000000 on");

        delay.set(Optional.of("1h"));
        probe.check();
        assertThat(probe.delay()).contains("1h");
        assertThat(probe.refusal()).isEmpty();

        delay.set(Optional.empty());
        probe.check();
        assertThat(probe.refusal()).isPresent();
        assertThat(probe.receiverFault()).contains("could not load library");
        probe.watch(Samples.primary(1));
        assertThat(probe.receiverFault()).isEmpty();
        assertThat(probe.refusal()).isEmpty();
        assertThat(probe.delay()).isEmpty();
    }

    private Path hanging(CountDownLatch gate) {
        try {
            gate.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return data;
    }
}
