package io.regent.restapi.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/** Measures the contrast of a page's text with axe-core, against WCAG level AA. */
final class Contrast {

    /** axe-core skips text above images or other content, so those are hidden meanwhile. It calls text in its background's colour "incomplete". */
    private static final String CHECK = """
            (async () => {
              document.adoptedStyleSheets = [await new CSSStyleSheet().replace(`
                * { background-image: none !important; }
                canvas, body:has(dialog[open]) > :not(dialog) { visibility: hidden; }`)];
              const result = await axe.run({runOnly: ['color-contrast'], resultTypes: ['violations', 'incomplete'], preload: false});
              document.adoptedStyleSheets = [];
              const invisible = result.incomplete.flatMap(rule => rule.nodes).filter(node => node.any[0]?.data?.messageKey === 'equalRatio');
              return [...result.violations.flatMap(rule => rule.nodes), ...invisible]
                .map(node => `${node.target}: ${node.any[0].message}`).join('\\n');
            })()""";

    private Contrast() {}

    /** One line for each element that is hard to read. */
    static List<String> faults(Browser browser) {
        if (browser.value("typeof axe").equals("undefined")) {
            browser.value(script());
        }
        return browser.value(CHECK).lines().toList();
    }

    private static String script() {
        try (var script = Objects.requireNonNull(Contrast.class.getResourceAsStream("/axe.min.js"))) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
