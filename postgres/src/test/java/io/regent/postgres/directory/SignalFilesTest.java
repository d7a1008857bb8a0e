package io.regent.postgres.directory;

import static io.regent.postgres.local.Watching.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.postgres.PostgresSettings;
import io.regent.postgres.SampleSettings;
import io.regent.postgres.control.DataDirectory;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Without {@code standby.signal}, the server that a demotion starts would be a primary without the leader lease. */
class SignalFilesTest {

    @TempDir
    Path folder;

    private ConfigurationFiles files;
    private Path standbySignal;

    @BeforeEach
    void a_data_directory() throws IOException {
        PostgresSettings settings = SampleSettings.in(folder, Map.of());
        Path data = Files.createDirectory(settings.dataDir());
        files = new ConfigurationFiles(settings, new DataDirectory(data), 15, Map.of(), Optional::empty);
        standbySignal = data.resolve("standby.signal");
    }

    @Test
    void a_cancelled_task_that_wakes_after_the_demotion_leaves_standby_signal() throws IOException {
        files.signalStandby();

        Thread.currentThread().interrupt();
        boolean stillInterrupted;
        try {
            assertThatThrownBy(files::signalPrimary).isInstanceOf(InterruptedIOException.class);
            assertThatThrownBy(() -> files.signalRecovery(Map.of())).isInstanceOf(InterruptedIOException.class);
        } finally {
            stillInterrupted = Thread.interrupted();
        }

        assertThat(standbySignal).exists();
        assertThat(stillInterrupted).isTrue();
    }

    @Test
    void a_demotion_writes_standby_signal_only_after_a_removal_that_hangs_in_the_disk() throws Exception {
        var hangs = new CompletableFuture<Boolean>();
        var diskIsBack = new CompletableFuture<Boolean>();
        var removal = new FutureTask<>(() -> {
            SignalFiles.change(() -> {
                hangs.complete(true);
                diskIsBack.join();
                Files.deleteIfExists(standbySignal);
            });
            return true;
        });
        var demotion = new FutureTask<>(() -> {
            files.signalStandby();
            return true;
        });

        Thread cancelled = Thread.ofPlatform().start(removal);
        try {
            hangs.join();
            cancelled.interrupt();
            Thread successor = Thread.ofPlatform().start(demotion);
            until(() -> demotion.isDone() || successor.getState() == Thread.State.WAITING);
        } finally {
            diskIsBack.complete(true);
        }
        removal.get();
        demotion.get();

        assertThat(standbySignal).exists();
    }
}
