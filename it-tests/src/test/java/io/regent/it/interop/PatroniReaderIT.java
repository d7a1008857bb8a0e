package io.regent.it.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Spec;
import io.regent.dcs.BooleanText;
import io.regent.it.interop.PatroniReader.Reading;
import io.regent.postgres.Prerequisite;
import io.regent.settings.InvalidSettings;
import io.regent.settings.RawConfiguration;
import io.regent.settings.values.Quantity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running cluster depends on what Patroni makes of its files and variables, so we make the same of them. */
class PatroniReaderIT {

    private static final String FILE = "file";
    private static final String VARIABLES = "variables";
    private static final String NUMBER = "int";
    private static final String BOOLEAN = "bool";
    private static final long SEED = 60;

    /** Where both understand something else, and we want it so. The first of the pair is Patroni's. */
    private enum Meant {
        TEXT_WITHOUT_ITS_QUOTES_IS_REFUSED_AND_NOT_CUT(
                FILE, (his, mine) -> !(his instanceof Refused) && isRefusal(mine, "needs quotes")),
        TIMES_ARE_TEXT_AND_NO_NUMBERS_IN_BASE_60(
                FILE,
                (his, mine) -> !(his instanceof Refused)
                        && mine instanceof String text
                        && text.matches("[-+0-9:. ]+:[-+0-9:. ]+")),
        A_TAB_IS_A_BLANK_AS_IT_IS_TO_LIBYAML(FILE, (his, mine) -> isRefusal(his, "found character '\\t'")),
        A_QUESTION_MARK_IN_BRACKETS_IS_A_LETTER(
                FILE,
                (his, mine) -> isRefusal(his, "'?'")
                        || (his instanceof Map<?, ?> && mine instanceof String text && text.startsWith("?"))),
        AN_ANCHOR_MAY_BE_GIVEN_AGAIN(FILE, (his, mine) -> isRefusal(his, "duplicate anchor")),
        AN_ALIAS_MUST_NOT_CONTAIN_ITSELF(FILE, (his, mine) -> isRefusal(mine, "an alias must not contain itself")),
        SIGNS_WITHOUT_A_MEANING_ARE_TEXT(
                FILE, (his, mine) -> isRefusal(his, "for the tag 'tag:yaml.org,2002:") && !(mine instanceof Refused)),
        WHAT_CANNOT_BE_READ_IS_KEPT_FOR_A_COMPLAINT(VARIABLES, (his, mine) -> his == null && mine != null),
        A_LIST_HAS_ITEMS_AND_THEY_ARE_TEXT(
                VARIABLES, (his, mine) -> mine instanceof String || (mine instanceof List && !(his instanceof List))),
        A_NUMBER_MAY_HAVE_ALL_FORMS_THAT_POSTGRESQL_TAKES(NUMBER, (his, mine) -> his == null),
        A_BOOLEAN_MAY_HAVE_BLANKS_AROUND_IT(BOOLEAN, (his, mine) -> his == null);

        private final String reader;

        @SuppressWarnings("ImmutableEnumChecker")
        private final BiPredicate<@Nullable Object, @Nullable Object> covers;

        Meant(String reader, BiPredicate<@Nullable Object, @Nullable Object> covers) {
            this.reader = reader;
            this.covers = covers;
        }
    }

    private record Refused(String problem) {}

    /** One text, the name of Patroni's function that reads it, and what we make of it. */
    private record Given(
            String reader,
            Object text,
            String shown,
            @Nullable Object mine) {}

    @TempDir
    private Path folder;

    @Spec({"CFG-128", "CFG-131", "CFG-197", "CFG-198"})
    @Test
    void what_people_write_is_understood_as_patroni_understands_it() throws IOException {
        Prerequisite.require(PatroniReader.isInstalled(), "Patroni's Python modules", "apt install patroni");
        List<Given> all = new ArrayList<>();
        files(all);
        variables(all);
        numbers(all);

        List<Reading> answers = PatroniReader.read(
                folder,
                all.stream().map(given -> List.of(given.reader(), given.text())).toList());

        assertThat(answers).hasSameSizeAs(all);
        List<String> unexpected = new ArrayList<>();
        Set<Meant> seen = EnumSet.noneOf(Meant.class);
        int understood = 0;
        for (int i = 0; i < all.size(); i++) {
            Reading answer = answers.get(i);
            Object his = answer.problem().<Object>map(Refused::new).orElse(answer.understood());
            understood += his instanceof Refused ? 0 : 1;
            if (!isSame(all.get(i).reader(), his, all.get(i).mine(), seen)) {
                unexpected.add("%s%n  Patroni: %s%n  Regent:  %s"
                        .formatted(all.get(i).shown(), his, all.get(i).mine()));
            }
        }
        assertThat(unexpected.stream().limit(20)).isEmpty();
        assertThat(seen).as("differences that there are").containsExactly(Meant.values());
        assertThat(understood).as("texts that are none of slips").isGreaterThan(all.size() / 3);
    }

    private void files(List<Given> all) throws IOException {
        var scribe = new YamlScribe(SEED);
        for (int i = 0; i < 3000; i++) {
            String text = scribe.write();
            Path file = Files.writeString(folder.resolve(i + ".yml"), text);
            all.add(new Given(
                    FILE,
                    file.toString(),
                    text,
                    reading(() ->
                            RawConfiguration.load(Optional.of(file), Map.of()).document())));
        }
    }

    private static void variables(List<Given> all) {
        var scribe = new YamlScribe(SEED);
        for (int i = 0; i < 2000; i++) {
            Map<String, String> variable = scribe.variable();
            all.add(new Given(
                    VARIABLES,
                    variable,
                    variable.toString(),
                    reading(() -> RawConfiguration.ofEnvironment(variable).document())));
        }
    }

    private static void numbers(List<Given> all) {
        var scribe = new YamlScribe(SEED);
        for (int i = 0; i < 2000; i++) {
            String text = scribe.number();
            String unit = scribe.unit();
            all.add(new Given(NUMBER, List.of(text, unit), text + " in " + unit, number(Quantity.integer(text, unit))));
            all.add(new Given(BOOLEAN, text, text, BooleanText.parse(text).orElse(null)));
        }
    }

    private static @Nullable Object number(OptionalLong number) {
        return number.isEmpty() ? null : (Object) number.getAsLong();
    }

    private static @Nullable Object reading(Supplier<@Nullable Object> reader) {
        try {
            return reader.get();
        } catch (InvalidSettings e) {
            return new Refused(String.valueOf(e.getMessage()));
        }
    }

    private static boolean isSame(String reader, @Nullable Object his, @Nullable Object mine, Set<Meant> seen) {
        if (his instanceof Map<?, ?> one && mine instanceof Map<?, ?> other) {
            var keys = new HashSet<Object>(one.keySet());
            keys.addAll(other.keySet());
            return keys.stream().allMatch(key -> isSame(reader, one.get(key), other.get(key), seen));
        }
        if (his instanceof List<?> one && mine instanceof List<?> other && one.size() == other.size()) {
            for (int i = 0; i < one.size(); i++) {
                if (!isSame(reader, one.get(i), other.get(i), seen)) {
                    return false;
                }
            }
            return true;
        }
        if (Objects.equals(his, plain(mine)) || (his instanceof Refused && mine instanceof Refused)) {
            return true;
        }
        for (Meant meant : Meant.values()) {
            if (meant.reader.equals(reader) && meant.covers.test(his, mine)) {
                seen.add(meant);
                return true;
            }
        }
        return false;
    }

    /** As it comes out of JSON, which has no form for infinity; Python's word is there instead. */
    private static @Nullable Object plain(@Nullable Object value) {
        if (value instanceof Long number && number.intValue() == number) {
            return number.intValue();
        }
        return value instanceof Double number && !Double.isFinite(number)
                ? number.toString().toLowerCase(Locale.ROOT).replace("inity", "")
                : value;
    }

    private static boolean isRefusal(@Nullable Object reading, String words) {
        return reading instanceof Refused(String problem) && problem.contains(words);
    }
}
