package io.regent.it.life;

import io.regent.it.harness.Distribution;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command with its output, as a page of the manual shows it in a {@code console} block.
 *
 * @param section the page and the heading above the block, as in a link: {@code tls.md#join-tokens}
 * @param typed the line with the prompt: {@code db1# regentctl list}
 */
record ShownOutput(String section, String typed, String output) {

    static final Path MANUAL = Distribution.top().resolve("docs");

    private static final Pattern HEADING_OR_BLOCK =
            Pattern.compile("(?ms)^#+ (?<heading>[^\\n]+)|^ *```(?<language>\\w*)\\n(?<block>.*?)^ *```$");
    private static final Pattern BEFORE_PROMPT = Pattern.compile("(?m)^(?=[a-z]+\\d+# )");

    static List<ShownOutput> onPage(String page) {
        try {
            return parse(page, Files.readString(MANUAL.resolve(page)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<ShownOutput> parse(String page, String markdown) {
        var found = new ArrayList<ShownOutput>();
        String section = page;
        for (Matcher part = HEADING_OR_BLOCK.matcher(markdown); part.find(); ) {
            if (part.group("heading") != null) {
                section = page + "#" + anchor(part.group("heading"));
            } else if (part.group("language").equals("console")) {
                for (String command :
                        BEFORE_PROMPT.split(part.group("block").stripTrailing().stripIndent(), -1)) {
                    String[] lines = (command + "\n").split("\n", 2);
                    found.add(new ShownOutput(section, lines[0], lines[1].stripTrailing()));
                }
            }
        }
        return found;
    }

    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^-\\w ]", "").replace(' ', '-');
    }
}
