package io.regent.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.regent.dcs.DcsBackends;
import io.regent.settings.SettingLocations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the manuals and samples tell a reader to type, and where they link to. */
class DocumentsTest {

    private static final Path PROJECT = Path.of("..");

    /** A command in a paragraph, or on a line of its own: up to a comment, or to what the shell does with the rest. */
    private static final Pattern COMMAND =
            Pattern.compile("(?m)(?:`|^ *\\w+# |^ {4,}(?:[^`\\n]* )?)(?:bin/)?regentctl ([^`\\n#|>;&]+)");

    /** {@code -c FILE}, {@code 'two words'} */
    private static final Pattern WORD = Pattern.compile("'([^']*)'|([^'\\s]+)");

    private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)\\s]+)\\)");

    private static final Pattern ANCHOR = Pattern.compile("(?m)(?:^#+ |<a (?:id|name)=\")([^\"\\n]+)");
    private static final Pattern CODE = Pattern.compile("`([^`\\n]+)`");
    private static final Pattern SETTING = Pattern.compile("`([a-z]\\w*(?:\\.\\w+)+)[`:]");
    private static final Pattern FILE = Pattern.compile("(?<![\\w/])(docs/[-\\w/]+\\.md|config-samples/[-\\w/.]*\\w)");

    /** {@code --an-option}, {@code a_setting}, {@code AClass} */
    private static final Pattern NAME =
            Pattern.compile("(?<![-\\w])--[a-z][-a-z_]+|\\b[a-z][a-z0-9]*(?:_[a-z0-9]+)+\\b|\\b(?:[A-Z][a-z]+){2,}\\b");

    private static final Pattern RECORD_HEAD = Pattern.compile("\\brecord \\w+\\([^{;]*");
    private static final Pattern COMPONENT = Pattern.compile(" ([a-z]\\w*)[,)]");

    private static final List<String> FOREIGN =
            read(Path.of("src/test/resources/foreign-names.txt")).lines().toList();

    record Written(Path file, String text) {

        @Override
        public String toString() {
            return PROJECT.relativize(file) + ": " + text;
        }
    }

    static List<Written> commands() throws IOException {
        // regentctl.md is made from the program itself
        return found(
                COMMAND,
                documents()
                        .filter(file -> !file.endsWith("regentctl.md")
                                && !file.toString().contains("decisions")));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void a_command_can_be_typed_as_it_is_written(Written command) {
        List<String> words = WORD.matcher(command.text().replaceAll("[\\[\\]]|\\.\\.\\.", ""))
                .results()
                .map(word -> word.group().replace("'", ""))
                .toList();

        // a sentence may name a command without what it takes
        assertThatCode(() ->
                        Invocation.parse(words.size() == 1 ? List.of(words.getFirst(), "--help") : words, Map.of()))
                .doesNotThrowAnyException();
    }

    @Test
    void links_lead_to_files_and_headings_that_exist() throws IOException {
        assertThat(found(LINK, documents()))
                .isNotEmpty()
                .filteredOn(link -> !resolves(link))
                .isEmpty();
    }

    private static boolean resolves(Written link) {
        String[] parts = link.text().split("#", 2);
        Path target = parts[0].isEmpty() ? link.file() : link.file().resolveSibling(parts[0]);
        return Files.exists(target) && (parts.length == 1 || anchors(target).anyMatch(parts[1]::equals));
    }

    /** As GitHub derives them from headings, and those that the page sets itself. */
    private static Stream<String> anchors(Path page) {
        return found(ANCHOR, Stream.of(page)).stream()
                .map(heading -> heading.text()
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^-\\w ]", "")
                        .replace(' ', '-'));
    }

    @Test
    void the_readme_links_to_every_page() throws IOException {
        String readme = read(PROJECT.resolve("README.md"));

        assertThat(manual().map(page -> PROJECT.relativize(page).toString()))
                .isNotEmpty()
                .filteredOn(page -> !readme.contains("](" + page))
                .isEmpty();
    }

    @Test
    void a_setting_that_a_page_names_with_its_section_exists() throws IOException {
        List<String> known = Stream.concat(
                        SettingLocations.all(),
                        DcsBackends.all().stream()
                                .flatMap(store -> store.description().settings().stream()
                                        .map(setting -> store.description().section() + "." + setting.name())))
                .toList();
        Predicate<String> isSection = path -> known.stream().anyMatch(other -> other.startsWith(path + "."));

        assertThat(found(SETTING, manual()))
                .filteredOn(setting -> isSection.test(setting.text().split("\\.", 2)[0])
                        && !setting.text().matches(".*\\.(conf|yml|service|ini|json|log|md)"))
                .hasSizeGreaterThan(30)
                .filteredOn(setting -> !FOREIGN.contains(setting.text()))
                // Below a map such as postgresql.parameters, any name is allowed.
                .filteredOn(setting -> known.stream()
                        .noneMatch(path -> setting.text().equals(path)
                                || (setting.text().startsWith(path + ".")
                                        && (!isSection.test(path) || path.endsWith(".parameters")))))
                .isEmpty();
    }

    /** Options, settings, metrics and classes. Those of other products are listed in a file. */
    @Test
    void every_other_name_occurs_in_the_sources() throws IOException {
        Set<String> words = new HashSet<>(FOREIGN);
        SettingLocations.all().forEach(path -> words.addAll(List.of(path.split("\\.", -1))));
        sources()
                .forEach(file -> NAME.matcher(read(file))
                        .results()
                        .map(MatchResult::group)
                        .forEach(words::add));
        sources().flatMap(DocumentsTest::jsonFields).forEach(words::add);

        assertThat(found(CODE, manual()).stream()
                        .flatMap(code -> NAME.matcher(code.text())
                                .results()
                                .map(name -> new Written(code.file(), name.group()))))
                .hasSizeGreaterThan(500)
                .filteredOn(name -> !words.contains(name.text()) && !words.contains("--" + name.text()))
                .isEmpty();
    }

    /** The components of records that are bound to JSON, as they are written there. */
    private static Stream<String> jsonFields(Path file) {
        String source = read(file);
        return RECORD_HEAD
                .matcher(source.contains("import com.fasterxml.jackson.annotation.") ? source : "")
                .results()
                .flatMap(head -> COMPONENT.matcher(head.group()).results())
                .map(component -> component.group(1).replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT));
    }

    @Test
    void pages_and_samples_that_are_named_exist() throws IOException {
        assertThat(found(FILE, Stream.concat(documents(), sources())))
                .isNotEmpty()
                .filteredOn(file -> !Files.exists(PROJECT.resolve(file.text())))
                .isEmpty();
    }

    /** The pages for users. */
    private static Stream<Path> manual() throws IOException {
        return documents()
                .filter(file -> file.toString().matches("\\.\\./docs/[^/]*\\.md") && !file.endsWith("architecture.md"));
    }

    /** The text files of the product, and of the tools that the manual names. */
    private static Stream<Path> sources() throws IOException {
        var files = new ArrayList<>(Stream.of("test", "demo", "bench", "package", "Containerfile")
                .map(PROJECT::resolve)
                .toList());
        for (Written module : modules(PROJECT).toList()) {
            files.addAll(filesIn(module.file().resolveSibling(module.text()).resolve("src/main")));
        }
        files.addAll(filesIn(PROJECT.resolve("config-samples")));
        return files.stream();
    }

    private static Stream<Written> modules(Path parent) {
        return found(Pattern.compile("<module>([^<]+)"), Stream.of(parent.resolve("pom.xml"))).stream()
                .flatMap(module -> Stream.concat(Stream.of(module), modules(parent.resolve(module.text()))));
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> found = Files.exists(directory) ? Files.walk(directory) : Stream.empty()) {
            return found.filter(Files::isRegularFile)
                    .filter(file -> !file.toString().endsWith(".png"))
                    .toList();
        }
    }

    private static List<Written> found(Pattern pattern, Stream<Path> files) {
        return files.flatMap(file -> pattern.matcher(read(file)).results().map(match -> written(file, match)))
                .toList();
    }

    private static Written written(Path file, MatchResult match) {
        return new Written(file, match.group(1).strip());
    }

    private static Stream<Path> documents() throws IOException {
        return Stream.of(
                        List.of(PROJECT.resolve("README.md")),
                        filesIn(PROJECT.resolve("docs")),
                        filesIn(PROJECT.resolve("config-samples")))
                .flatMap(List::stream);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
