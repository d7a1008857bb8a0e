package io.regent.agent.fence;

import io.regent.postgres.ServerProcess;
import io.regent.postgres.os.CpuPriority;
import io.regent.postgres.os.Subprocess;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds or starts {@code supervisor.sh} for a data directory. The script runs in its own session, so signals to the agent's process group
 * do not reach it.
 *
 * @param program the file name of the postgres executable
 */
record SupervisorScript(RuntimeDirectory directory, Path dataDirectory, String program) implements SupervisorProcess {

    private static final String NAME = "supervisor.sh";
    private static final byte[] TEXT = text();

    /** The script's first argument. It changes with the text, so that an agent can tell the supervisor of another release. */
    private static final String REVISION = Integer.toHexString(Arrays.hashCode(TEXT));

    private static final int SCRIPT_ARGUMENT = 1;
    private static final int REVISION_ARGUMENT = 2;
    private static final int DATA_ARGUMENT = 3;
    private static final Duration START_TIMEOUT = Duration.ofSeconds(5);
    private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

    /** May block on process creation and file I/O. */
    @Override
    public Fifo connect() throws IOException {
        Fifo.create(fifo());
        Optional<Fifo> running = Fifo.open(fifo());
        if (running.isEmpty()) {
            killDisconnected();
        }
        Fifo pipe = running.isPresent() ? running.orElseThrow() : awaitReader(start(writeScript()));
        shareCpuPriority();
        return pipe;
    }

    @Override
    public boolean isOutdated() {
        return processes(revision -> !revision.equals(REVISION)).findAny().isPresent();
    }

    /** The outdated supervisor goes on reading the deleted pipe, which the agent still has open. */
    @Override
    public void replace(Consumer<CommandPipe> takeOver) throws IOException {
        Path script = writeScript();
        List<ProcessHandle> replaced = processes(_ -> true).toList();
        Files.deleteIfExists(fifo());
        Fifo.create(fifo());
        takeOver.accept(awaitReader(start(script)));
        replaced.forEach(ProcessHandle::destroyForcibly);
        shareCpuPriority();
    }

    /**
     * Gives the supervisor's session the agent's raised CPU priority. The process inherits the agent's nice value, but
     * its new session does not, and with the kernel's autogroups the session's value decides the CPU share.
     */
    private void shareCpuPriority() {
        if (CpuPriority.ownNiceValue() < 0) {
            Thread.ofPlatform()
                    .daemon()
                    .name("supervisor priority")
                    .start(() ->
                            pid().ifPresent(supervisor -> Autogroup.setNice(supervisor, CpuPriority.ownNiceValue())));
        }
    }

    private Fifo awaitReader(Process bash) throws IOException {
        long limit = System.nanoTime() + START_TIMEOUT.toNanos();
        while (System.nanoTime() < limit) {
            boolean running = bash.isAlive();
            Optional<Fifo> started = Fifo.open(fifo());
            if (started.isPresent()) {
                return started.orElseThrow();
            }
            if (!running) {
                throw new IOException(
                        "bash exited with code %d before it opened %s".formatted(bash.exitValue(), fifo()));
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw new IOException("timed out waiting for bash to open " + fifo());
    }

    @Override
    public OptionalLong pid() {
        return Stream.concat(processes(REVISION::equals), processes(_ -> true))
                .mapToLong(ProcessHandle::pid)
                .findFirst();
    }

    @Override
    public Optional<String> takeFencingReport() throws IOException {
        Path report = directory.fencingReport(dataDirectory);
        if (!Files.exists(report)) {
            return Optional.empty();
        }
        String text = Files.readString(report).strip();
        Files.delete(report);
        return Optional.of(text);
    }

    @Override
    public ServerProcess.Identity agent() {
        long self = ProcessHandle.current().pid();
        return new ServerProcess.Identity(self, startTicks(self));
    }

    private static long startTicks(long pid) {
        try {
            String stat = Files.readString(Path.of("/proc/" + pid + "/stat"), StandardCharsets.ISO_8859_1);
            return Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[19]);
        } catch (IOException e) {
            return 0;
        }
    }

    /** Kills supervisors whose pipe was deleted: they receive no renewals, and would fence PostgreSQL at their last deadline. */
    private void killDisconnected() {
        processes(_ -> true).forEach(ProcessHandle::destroyForcibly);
    }

    private static byte[] text() {
        try (InputStream text =
                Objects.requireNonNull(SupervisorScript.class.getResourceAsStream(NAME), "the jar lacks " + NAME)) {
            return text.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path writeScript() throws IOException {
        Path script = directory.path().resolve(NAME);
        // The temporary file is not named after the pid: agents in different containers can share this directory and
        // have the same pid.
        Path temporaryFile = Files.createTempFile(directory.path(), NAME + ".", "");
        Files.write(temporaryFile, TEXT);
        return Files.move(temporaryFile, script, StandardCopyOption.ATOMIC_MOVE);
    }

    private Process start(Path script) throws IOException {
        var builder =
                new ProcessBuilder(Stream.concat(Stream.of("setsid", "bash", script.toString()), arguments().stream())
                        .toList());
        builder.environment().keySet().removeIf(name -> !name.equals("PATH"));
        builder.environment().put("LC_ALL", "C");
        builder.redirectInput(Subprocess.NO_INPUT);
        builder.redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.redirectError(ProcessBuilder.Redirect.DISCARD);
        return Subprocess.startWithOwnPriority(builder);
    }

    private List<String> arguments() {
        String command = ServerProcess.nameOf(program);
        return List.of(REVISION, dataDirectory.toString(), command, fifo().toString());
    }

    /** The supervisors of this data directory, identified by their command line. */
    private Stream<ProcessHandle> processes(Predicate<String> revision) {
        return ProcessHandle.allProcesses().filter(process -> isSupervisor(commandLine(process.pid()), revision));
    }

    private boolean isSupervisor(List<String> line, Predicate<String> revision) {
        return line.size() > DATA_ARGUMENT
                && line.get(SCRIPT_ARGUMENT).endsWith("/" + NAME)
                && revision.test(line.get(REVISION_ARGUMENT))
                && line.get(DATA_ARGUMENT).equals(dataDirectory.toString());
    }

    private static List<String> commandLine(long pid) {
        try {
            String line = Files.readString(Path.of("/proc/" + pid + "/cmdline"), StandardCharsets.ISO_8859_1);
            return Arrays.asList(line.split("\0", -1));
        } catch (IOException e) {
            return List.of();
        }
    }

    private Path fifo() {
        return directory.fifo(dataDirectory);
    }
}
