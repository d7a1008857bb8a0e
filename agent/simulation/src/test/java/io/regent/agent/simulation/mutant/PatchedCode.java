package io.regent.agent.simulation.mutant;

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/**
 * The agent once more, with some lines changed. The patched module and those that use it are loaded again. The others are shared, because
 * the JVM has compiled them already.
 */
public final class PatchedCode extends URLClassLoader {

    private static final Path SOURCES = Path.of("..");
    private static final String AGENT = "io.regent.agent.";
    private static final List<String> DECISION = List.of(AGENT + "cycle.", AGENT + "decision.", AGENT + "view.");

    private final Path changed;
    private final List<String> shared;

    private PatchedCode(Path changed, URL[] places, List<String> shared) {
        super(places, PatchedCode.class.getClassLoader());
        this.changed = changed;
        this.shared = shared;
    }

    /**
     * Compiles what the patches change.
     *
     * @throws IllegalArgumentException when a patch does not fit, or does not compile
     */
    public static PatchedCode with(List<Patch> patches) {
        try {
            Path changed = Files.createTempDirectory("patched");
            var files = new ArrayList<File>();
            for (Patch patch : patches) {
                Path source = SOURCES.resolve(patch.file());
                Path copy = changed.resolve(source.getFileName().toString());
                String text = Files.readString(Files.exists(copy) ? copy : source);
                int at = text.indexOf(patch.original());
                if (at < 0 || text.indexOf(patch.original(), at + 1) >= 0) {
                    throw new IllegalArgumentException(
                            "%s has this not exactly once: %s".formatted(patch.file(), patch.original()));
                }
                Files.writeString(copy, text.replace(patch.original(), patch.replacement()));
                files.add(copy.toFile());
            }
            compile(files.stream().distinct().toList(), changed);
            return new PatchedCode(
                    changed, places(changed), patches.stream().anyMatch(Patch::isOfDecision) ? List.of() : DECISION);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void compile(List<File> files, Path into) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        var complaints = new StringWriter();
        try (var manager = compiler.getStandardFileManager(null, null, null)) {
            boolean compiled = compiler.getTask(
                            complaints,
                            manager,
                            null,
                            List.of("-nowarn", "-proc:none", "-d", into.toString(), "-cp", classPath()),
                            null,
                            manager.getJavaFileObjectsFromFiles(files))
                    .call();
            if (!compiled) {
                throw new IllegalArgumentException(complaints.toString());
            }
        }
    }

    /** Surefire starts with a jar that only names the others. */
    private static String classPath() {
        return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    }

    private static URL[] places(Path changed) throws MalformedURLException {
        var places = new ArrayList<URL>();
        places.add(changed.toUri().toURL());
        for (String place : Arrays.asList(classPath().split(File.pathSeparator, -1))) {
            places.add(Path.of(place).toUri().toURL());
        }
        return places.toArray(URL[]::new);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(AGENT) || shared.stream().anyMatch(name::startsWith)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Override
    public void close() throws IOException {
        super.close();
        try (Stream<Path> files = Files.walk(changed)) {
            files.sorted((one, other) -> other.compareTo(one)).map(Path::toFile).forEach(File::delete);
        }
    }
}
