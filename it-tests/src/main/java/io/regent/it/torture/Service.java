package io.regent.it.torture;

import io.regent.it.harness.Pid;
import io.regent.it.harness.WaitFor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A program of a host that is started again when it ends, as systemd does. */
final class Service {

    private final Host host;
    private final String name;
    private final List<String> command;
    private final Duration restartDelay;
    private final RunLog log;
    private boolean shouldRun;
    /** The {@code nsenter} process, which waits for the program. */
    private @Nullable Process process;

    /** @param restartDelay the delay before a restart */
    Service(Host host, String name, List<String> command, Duration restartDelay, RunLog log) {
        this.host = host;
        this.name = name;
        this.command = command;
        this.restartDelay = restartDelay;
        this.log = log;
    }

    synchronized void start() {
        shouldRun = true;
        if ((process == null || !process.isAlive()) && host.isUp()) {
            try {
                process = host.launch(command, host.logs().resolve(name + ".log"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            var _ = process.onExit().thenAccept(this::ended);
        }
    }

    /** Sends SIGKILL, and does not restart the program. */
    synchronized void kill() {
        shouldRun = false;
        program().ifPresent(ProcessHandle::destroyForcibly);
    }

    /** Sends SIGTERM, and starts the program again when it has ended. */
    synchronized void restart() {
        program().ifPresent(ProcessHandle::destroy);
        WaitFor.until("the end of " + name, WaitFor.WAIT_LIMIT, () -> process == null || !process.isAlive());
        start();
    }

    /** Called when the host loses power. Kills {@code nsenter} too: it stops when its program is stopped, and would then never reap it. */
    synchronized void onPowerLoss() {
        shouldRun = false;
        if (process != null) {
            process.destroyForcibly();
            process = null;
        }
    }

    synchronized void freeze() {
        program().ifPresent(program -> new Pid(program.pid()).send(Pid.Signal.STOP));
    }

    synchronized void thaw() {
        program().ifPresent(program -> new Pid(program.pid()).send(Pid.Signal.CONT));
        if (process != null) {
            // nsenter stops itself when the program that it waits for is stopped.
            new Pid(process.pid()).send(Pid.Signal.CONT);
        }
    }

    private Optional<ProcessHandle> program() {
        return Optional.ofNullable(process)
                .flatMap(running -> running.toHandle().children().findFirst());
    }

    private synchronized void ended(Process former) {
        if (shouldRun && former.equals(process)) {
            log.logDetail("%s: %s ended by itself with %d".formatted(host, name, former.exitValue()));
            CompletableFuture.delayedExecutor(restartDelay.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(this::startAgain);
        }
    }

    private synchronized void startAgain() {
        if (shouldRun) {
            start();
        }
    }
}
