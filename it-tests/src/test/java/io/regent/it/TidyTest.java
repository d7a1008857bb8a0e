package io.regent.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Every file is finished, and every name says something. Exceptions stand in {@code tidy-exceptions.txt}, each with its reason. */
class TidyTest {

    private static final Pattern BANNED_NAME = Pattern.compile(".*(Impl|Manager|Util|Utils|Helper)(?![a-z]).*");
    // put together so that this file does not find itself
    private static final Pattern MARK = Pattern.compile("\\b(TO" + "DO|FIX" + "ME)\\b");
    private static final String SLEEP = "Thread" + ".sleep(";

    @Test
    void files_are_tidy() throws IOException {
        var sources = SourceTree.javaFiles();
        var exceptions = exceptions();

        var findings = new ArrayList<String>();
        for (var file : sources) {
            findings.addAll(findingsOf(file));
        }
        new Declarations(findings).scan(sources);

        assertThat(sources).hasSizeGreaterThan(40);
        assertThat(exceptions)
                .as("an exception has a reason")
                .allSatisfy(line -> assertThat(line.length).isEqualTo(3));
        assertThat(findings)
                .filteredOn(
                        finding -> exceptions.stream().noneMatch(line -> finding.startsWith(line[0] + " " + line[1])))
                .isEmpty();
        assertThat(exceptions)
                .as("an exception that nothing needs any more is taken out")
                .allMatch(line -> findings.stream().anyMatch(finding -> finding.startsWith(line[0] + " " + line[1])));
    }

    /** What is wrong with a file, each as {@code rule path: detail}. */
    private static List<String> findingsOf(Path file) throws IOException {
        var name = SourceTree.name(file);
        var text = SourceTree.text(file);
        var findings = new ArrayList<String>();
        if (MARK.matcher(text).find()) {
            findings.add("mark %s: says that it is not finished".formatted(name));
        }
        if ((name.contains("src/test/") || name.startsWith("it-tests/")) && text.contains(SLEEP)) {
            findings.add("sleep %s: a test waits for a condition, not for a time".formatted(name));
        }
        return findings;
    }

    private static List<String[]> exceptions() {
        return SourceTree.text(Path.of("src/test/resources/tidy-exceptions.txt"))
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split("\\s+", 3))
                .toList();
    }

    /** Looks at the names of types with the compiler's own parser. */
    private static final class Declarations extends TreeScanner<@Nullable Void, CompilationUnitTree> {

        private final List<String> findings;

        Declarations(List<String> findings) {
            this.findings = findings;
        }

        void scan(List<Path> sources) throws IOException {
            var compiler = ToolProvider.getSystemJavaCompiler();
            try (var files = compiler.getStandardFileManager(null, null, null)) {
                var task = (JavacTask) compiler.getTask(
                        null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
                for (var unit : task.parse()) {
                    scan(unit, unit);
                }
            }
        }

        @Override
        public @Nullable Void visitClass(ClassTree type, CompilationUnitTree unit) {
            if (BANNED_NAME.matcher(type.getSimpleName()).matches()) {
                findings.add("name %s: %s says nothing about what it is".formatted(name(unit), type.getSimpleName()));
            }
            return super.visitClass(type, unit);
        }

        private static String name(CompilationUnitTree unit) {
            return SourceTree.name(Path.of(unit.getSourceFile().toUri()));
        }
    }
}
