package io.regent.settings.yaml;

import java.util.Optional;
import java.util.stream.IntStream;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/** The letters of a document: what its author sees, where the parser has only its rules. */
final class SourceText {

    static final String NO_TAG = "a string that begins with ! needs quotes";

    /** What a text must not begin with; the quotes may be missing that would make it one. */
    private static final String INDICATORS = "@`%*|>{}[],&!-?";

    private final int[] letters;

    /**
     * A text that can be YAML.
     *
     * @throws MalformedYaml when there is a character in it that nobody can see, as Ctrl+Z at the end of a file of DOS
     */
    SourceText(String text) {
        letters = text.codePoints().toArray();
        IntStream.range(0, letters.length)
                .filter(at -> !StreamReader.isPrintable(letters[at]))
                .findFirst()
                .ifPresent(at -> {
                    String key = letters[at] < ' ' ? " (Ctrl+%c)".formatted(letters[at] + '@') : "";
                    throw new MalformedYaml(position(line(at), at - lineStart(at))
                            + "the control character U+%04X%s is not allowed, remove it".formatted(letters[at], key));
                });
    }

    static String position(Mark mark) {
        return position(mark.getLine(), mark.getColumn());
    }

    private static String position(int line, int column) {
        return "line %d, column %d: ".formatted(line + 1, column + 1);
    }

    /**
     * What keeps the beginning of a value from being the name or the tag that it is to the parser, which would drop it; empty when it can be one.
     *
     * @param start where the value begins, names and tags included
     */
    Optional<String> lostBeginning(Mark start) {
        int at = start.getIndex();
        if (at(at) == '&') {
            do {
                at++;
            } while (isNameLetter(at(at)));
            if (!endsWord(at(at))) {
                return Optional.of("a string that begins with & needs quotes");
            }
            while (at(at) == ' ') {
                at++;
            }
        }
        return at(at) == '!' && endsWord(at(at + 1)) ? Optional.of(NO_TAG) : Optional.empty();
    }

    /** Whether the text ends with the last line of a block, where there is no line end that could be a part of it. */
    boolean endsWithin(Mark end) {
        return end.getIndex() >= letters.length && !isLineEnd(letters[letters.length - 1]);
    }

    /** Whether there is a comment behind a value that begins like a word: {@code #secret} and not {@code # secret}. */
    boolean isCutByComment(Mark end) {
        int at = end.getIndex();
        while (at(at) == ' ' || at(at) == '\t') {
            at++;
        }
        return at(at) == '#' && at(at + 1) != '#' && !isBlank(at(at + 1));
    }

    /** What mends a line that is no YAML, when its author cannot see what is wrong with it; begins with a semicolon. */
    String advice(Mark mark) {
        int from = lineStart(mark.getIndex());
        int to = IntStream.range(from, letters.length)
                .filter(at -> isLineEnd(letters[at]))
                .findFirst()
                .orElse(letters.length);
        Optional<String> blank = IntStream.range(from, to)
                .filter(at -> isStrangeBlank(letters[at]))
                .mapToObj(at -> "; column %d has a no-break space or a similar character (U+%04X) instead of a space"
                        .formatted(at - from + 1, letters[at]))
                .findFirst();
        return blank.orElseGet(() -> INDICATORS.indexOf(at(mark.getIndex())) < 0
                ? ""
                : "; a string that begins with %c needs quotes".formatted(at(mark.getIndex())));
    }

    static boolean hasStrangeBlankAtItsEnds(String text) {
        return !text.isEmpty()
                && (isStrangeBlank(text.codePointAt(0)) || isStrangeBlank(text.codePointBefore(text.length())));
    }

    /** What looks like a blank or like nothing at all, and is a letter to YAML. */
    private static boolean isStrangeBlank(int letter) {
        return letter > '~' && (Character.isSpaceChar(letter) || Character.getType(letter) == Character.FORMAT);
    }

    private static boolean isNameLetter(int letter) {
        return letter <= 'z' && (Character.isLetterOrDigit(letter) || letter == '-' || letter == '_');
    }

    private int at(int index) {
        return index < letters.length ? letters[index] : '\n';
    }

    /** In brackets, a word may end without a blank. */
    private static boolean endsWord(int letter) {
        return isBlank(letter) || ",]}".indexOf(letter) >= 0;
    }

    private static boolean isBlank(int letter) {
        return letter == ' ' || letter == '\t' || isLineEnd(letter);
    }

    private static boolean isLineEnd(int letter) {
        return letter == '\n' || letter == '\r';
    }

    private int lineStart(int index) {
        int at = Math.min(index, letters.length);
        while (at > 0 && !isLineEnd(letters[at - 1])) {
            at--;
        }
        return at;
    }

    private int line(int index) {
        return (int) IntStream.range(0, index)
                .filter(at -> letters[at] == '\n' || (letters[at] == '\r' && at(at + 1) != '\n'))
                .count();
    }
}
