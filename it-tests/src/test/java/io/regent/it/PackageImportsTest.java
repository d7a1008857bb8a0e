package io.regent.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** {@link ArchitectureTest} reads class files, which do not show an import that only Javadoc or an inlined constant needs. */
class PackageImportsTest {

    private static final Pattern PACKAGE = Pattern.compile("^package ([\\w.]+);", Pattern.MULTILINE);
    private static final Pattern IMPORT =
            Pattern.compile("^import (?:static )?(io\\.regent[a-z0-9.]*)\\.[A-Z]", Pattern.MULTILINE);

    @Test
    void the_imports_of_the_main_code_are_free_of_cycles() {
        var imports = new TreeMap<String, Set<String>>();
        for (Path file : SourceTree.javaFiles()) {
            String text = SourceTree.name(file).contains("src/main/") ? SourceTree.text(file) : "";
            Matcher declared = PACKAGE.matcher(text);
            if (declared.find()) {
                Set<String> imported = imports.computeIfAbsent(declared.group(1), _ -> new TreeSet<>());
                IMPORT.matcher(text).results().forEach(found -> imported.add(found.group(1)));
                imported.remove(declared.group(1));
            }
        }

        assertThat(imports.get("io.regent.agent.decision.explanation")).contains("io.regent.agent.decision");
        assertThat(imports.keySet())
                .as("packages in a cycle")
                .filteredOn(name -> reachedFrom(name, imports).contains(name))
                .isEmpty();
    }

    private static Set<String> reachedFrom(String start, Map<String, Set<String>> imports) {
        var reached = new TreeSet<String>();
        var open = new ArrayDeque<>(Set.of(start));
        while (!open.isEmpty()) {
            imports.getOrDefault(open.pop(), Set.of()).stream()
                    .filter(reached::add)
                    .forEach(open::push);
        }
        return reached;
    }
}
