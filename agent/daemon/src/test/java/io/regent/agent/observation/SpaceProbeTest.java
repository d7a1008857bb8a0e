package io.regent.agent.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.agent.fake.ManualClock;
import io.regent.agent.view.DiskSpace;
import io.regent.postgres.VolumeSpace;
import io.regent.postgres.VolumeSpace.Inodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpaceProbeTest {

    private final ManualClock clock = new ManualClock();
    private final AtomicInteger wakeUps = new AtomicInteger();
    private final Disk disk = new Disk();
    private final SpaceProbe probe =
            new SpaceProbe(disk, clock, () -> Duration.ofSeconds(10), wakeUps::incrementAndGet, _ -> {});

    private static final class Disk implements DataDisk {
        private long free;

        @Override
        public List<String> missingVolumes() {
            return List.of();
        }

        @Override
        public void write() {}

        @Override
        public List<VolumeSpace> volumes() {
            return List.of(new VolumeSpace(VolumeSpace.DATA, free, 1L << 40));
        }
    }

    @Test
    void the_time_to_full_follows_the_recent_rate() {
        measure(0, 1_000);
        assertThat(measure(30, 950).volumes().getFirst().fullIn())
                .as("too early for a trend")
                .isEmpty();
        assertThat(measure(30, 900).volumes().getFirst().fullIn()).contains(Duration.ofMinutes(9));
        assertThat(measure(900, 900).volumes().getFirst().fullIn())
                .as("the growth has ended")
                .isEmpty();
    }

    @Test
    void a_full_volume_wakes_the_loop_once_and_is_remembered() {
        assertThat(measure(0, 100).lastFullAgo()).isEmpty();
        measure(10, 0);
        assertThat(measure(10, 0).fullFor()).contains(Duration.ofSeconds(10));
        assertThat(wakeUps).hasValue(1);

        DiskSpace freed = measure(20, 100);
        assertThat(freed.fullFor()).isEmpty();
        assertThat(freed.lastFullAgo()).contains(Duration.ofSeconds(20));
    }

    @Test
    void wal_and_tablespaces_are_measured_through_their_links(@TempDir Path top) throws IOException {
        Path data = top.resolve("data");
        Path tablespaces = Files.createDirectories(data.resolve("pg_tblspc"));
        Files.createSymbolicLink(data.resolve("pg_wal"), Files.createDirectory(top.resolve("wal")));
        Files.createSymbolicLink(tablespaces.resolve("16384"), Files.createDirectory(top.resolve("fast")));
        Files.createSymbolicLink(tablespaces.resolve("16385"), top.resolve("not mounted"));

        assertThat(new LocalDataDisk(() -> data).volumes())
                .extracting(VolumeSpace::volume)
                .containsExactly("data", "wal", "tablespace 16384");
    }

    @Test
    void a_file_system_without_inode_counts_is_not_full(@TempDir Path directory) {
        assertThat(InodeCounts.ifPlausible(new Inodes(0, 0), directory)).isEmpty();
        assertThat(InodeCounts.ifPlausible(new Inodes(-1, 900), directory)).isEmpty();
        assertThat(InodeCounts.ifPlausible(new Inodes(0, 900), directory))
                .as("a file can be created")
                .isEmpty();
        assertThat(InodeCounts.ifPlausible(new Inodes(0, 900), directory.resolve("removed")))
                .isEmpty();
        assertThat(InodeCounts.ifPlausible(new Inodes(5, 900), directory)).contains(new Inodes(5, 900));
        assertThat(directory).isEmptyDirectory();
    }

    private DiskSpace measure(int secondsLater, long freeMegabytes) {
        clock.advance(Duration.ofSeconds(secondsLater));
        disk.free = freeMegabytes << 20;
        probe.check();
        return probe.space().orElseThrow();
    }
}
