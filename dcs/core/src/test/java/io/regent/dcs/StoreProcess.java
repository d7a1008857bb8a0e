package io.regent.dcs;

import io.regent.Kill;
import io.regent.Standstill;
import io.regent.ToolCache;
import io.regent.postgres.Prerequisite;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The server of a real store as a process on this machine, with its data in a temporary folder. */
public final class StoreProcess implements AutoCloseable {

    private static final Duration TO_START = Duration.ofSeconds(90);

    private final String name;
    private final Path folder;
    private List<String> command = List.of();
    private int port;
    private @Nullable Process process;

    /** Only the folder; {@link #start} follows. */
    public StoreProcess(String name) {
        this.name = name;
        try {
            folder = Files.createTempDirectory("regent-" + name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A program on the PATH, or where {@code .ci/stores} has unpacked it. */
    public static Optional<Path> program(String name) {
        return Stream.concat(
                        Arrays.stream(System.getenv("PATH").split(File.pathSeparator)),
                        Stream.of(ToolCache.folder(name).resolve("usr/bin").toString()))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** The same, for a test that fails without the program. */
    public static Path required(String name, String howToGet) {
        Optional<Path> found = program(name);
        Prerequisite.require(found.isPresent(), name, howToGet);
        return found.orElseThrow();
    }

    /** Starts the server and waits until it accepts connections. */
    public void start(List<String> command, int port) {
        this.command = List.copyOf(command);
        this.port = port;
        launch();
    }

    public Path folder() {
        return folder;
    }

    /** Stops the process without ending it: connections stay open and nobody answers. */
    public void freeze() {
        signal("STOP");
        Standstill.await(Objects.requireNonNull(process).pid());
    }

    public void thaw() {
        signal("CONT");
    }

    /** Kills the process and starts it again on the same data and ports. */
    public void restart() {
        end();
        launch();
    }

    @Override
    public void close() {
        end();
        try (Stream<Path> files = Files.walk(folder)) {
            // what is named last is deleted first
            files.sorted().map(Path::toFile).forEach(File::deleteOnExit);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a program to its end and returns what it prints; one that fails is an error. */
    public static String output(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!process.waitFor(TO_START.toSeconds(), TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new IllegalStateException(command + ": " + output);
            }
            return output.strip();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void launch() {
        Process started;
        try {
            started = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve("log").toFile())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        process = started;
        long end = System.nanoTime() + TO_START.toNanos();
        while (!accepts()) {
            if (System.nanoTime() > end || !started.isAlive()) {
                throw new IllegalStateException(name + " does not start, see " + folder.resolve("log"));
            }
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }

    private boolean accepts() {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private void signal(String signal) {
        if (!Kill.send(signal, Objects.requireNonNull(process).pid())) {
            throw new IllegalStateException(name + " has ended");
        }
    }

    private void end() {
        if (process == null) {
            return;
        }
        try {
            process.destroyForcibly().waitFor();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
