package io.regent.postgres.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.regent.postgres.ControlData;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerProcess.Identity;
import io.regent.postgres.control.PostmasterFile;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the postmaster has exited by itself because a server process has crashed, as it does without {@code restart_after_crash}.
 *
 * <p>The data directory then looks the same as after {@code pg_ctl stop -m immediate}. But from PostgreSQL 10, each shutdown request first writes
 * {@code stopping} into {@code postmaster.pid}, and a killed postmaster leaves that file behind. So the file is kept open, and read after its removal.
 */
final class CrashExit implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CrashExit.class);

    private record Watched(Identity postmaster, InputStream pidFile) {}

    private volatile Optional<Watched> watched = Optional.empty();
    private volatile boolean crashed;
    private Optional<ControlData> leftBehind = Optional.empty();

    /**
     * Adds the cause of the exit to the state of a stopped server. Every observation must pass through here, one at a time.
     *
     * @param postmaster the one that runs now
     */
    PostgresState addTo(PostgresState state, Optional<Identity> postmaster, Path pidFile) {
        if (!watched.map(Watched::postmaster).equals(postmaster)) {
            crashed =
                    postmaster.isEmpty() && watched.filter(CrashExit::wasReady).isPresent() && Files.notExists(pidFile);
            leftBehind = Optional.empty();
            close();
            watched = postmaster.flatMap(running -> open(running, pidFile));
        }
        if (state instanceof PostgresState.Stopped(ControlData control, boolean _)) {
            leftBehind = leftBehind.or(() -> Optional.of(control));
            // Another control file means that someone has worked on the data since.
            crashed = crashed && leftBehind.equals(Optional.of(control));
            return new PostgresState.Stopped(control, crashed);
        }
        crashed = crashed && leftBehind.isEmpty() && (state.isUp() || state instanceof PostgresState.Starting);
        return state;
    }

    /** One attempt to start the server ends the report, whether or not it succeeds. */
    void onStart() {
        crashed = false;
    }

    private static boolean wasReady(Watched exited) {
        try {
            return PostmasterFile.parse(new String(exited.pidFile().readAllBytes(), UTF_8))
                    .filter(PostmasterFile::isReady)
                    .isPresent();
        } catch (IOException e) {
            LOG.debug("Cannot read the last postmaster.pid", e);
            return false;
        }
    }

    /** Not a channel, which an interrupt would close. */
    private static Optional<Watched> open(Identity postmaster, Path pidFile) {
        try {
            return Optional.of(new Watched(postmaster, new FileInputStream(pidFile.toFile())));
        } catch (IOException e) {
            LOG.debug("Cannot open postmaster.pid", e);
            return Optional.empty();
        }
    }

    /** Closes the file, which would keep its volume from being unmounted. */
    @Override
    public void close() {
        watched.ifPresent(last -> {
            try {
                last.pidFile().close();
            } catch (IOException e) {
                LOG.debug("Cannot close postmaster.pid", e);
            }
        });
        watched = Optional.empty();
    }
}
