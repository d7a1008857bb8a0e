package io.regent.settings.yaml;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a YAML text says, and where. A path is that of a key, {@code postgresql.listen}, or of an item of a list, {@code ignore_slots[0]}.
 *
 * @param value maps, lists, strings, integers ({@code Integer}, {@code Long} or {@code BigInteger}, the smallest that
 *     fits), doubles, booleans and nulls, as a reader of JSON gives them; null for an empty text
 * @param lines of keys and items, counted from 1, by their path
 * @param written how numbers and booleans stand in the text, by their path: {@code 0123} for 83
 * @param doubts what was hardly meant as it counts, in the order of the text
 */
public record YamlDocument(
        @Nullable Object value, Map<String, Integer> lines, Map<String, String> written, List<Doubt> doubts) {

    /** Why something is hardly meant as it counts. The words follow the name of the setting. */
    public enum Reason {
        REPEATED("is set more than once; the last value is used."),
        BLANK(
                "begins or ends with a no-break space or a similar character, perhaps copied from a web page. YAML does not"
                        + " treat it as indentation. Replace it with ordinary spaces."),
        UNUSED_ANCHOR(
                "loses its first word, because YAML reads a word that begins with & as an anchor. Put the value in quotes"
                        + " to keep it."),
        COMMENT("ends before the #, which starts a comment. Put the value in quotes if the # is part of it."),
        BASE_60("is a string for Regent, but a base-60 number for Patroni. Put it in quotes so that both agree.");

        private final String sentence;

        Reason(String sentence) {
            this.sentence = sentence;
        }

        /** What is told of it; never a value. */
        public String sentence() {
            return sentence;
        }
    }

    /**
     * Something that was hardly meant so.
     *
     * @param path of the key or the item
     * @param line where it stands, counted from 1
     */
    public record Doubt(String path, int line, Reason reason) {}
}
