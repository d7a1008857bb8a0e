package io.regent.restapi.metrics;

import io.regent.restapi.NodeIdentity;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Writes families, all with the same labels, and but for a few of one sample each. */
final class Exposition {

    private static final int MILLIS_PER_SECOND = 1_000;

    private final StringBuilder text;
    private final String own;
    private final String labels;

    /** @param characters about how long the text will be */
    Exposition(NodeIdentity node, int characters) {
        this.text = new StringBuilder(characters);
        this.own = "scope=\"" + escaped(node.scope()) + "\",name=\""
                + escaped(node.name().value()) + "\"";
        this.labels = "{" + own + "}";
    }

    void gauge(String family, String help, String value) {
        family(family, help, "gauge", value);
    }

    void gauge(String family, String help, long value) {
        gauge(family, help, Long.toString(value));
    }

    void gauge(String family, String help, boolean value) {
        gauge(family, help, value ? 1 : 0);
    }

    /** In seconds, to the millisecond; 0 for a time that is over. */
    void gauge(String family, String help, Duration time) {
        String millis =
                Integer.toString(MILLIS_PER_SECOND + time.toMillisPart()).substring(1);
        gauge(family, help, time.isPositive() ? time.toSeconds() + "." + millis : "0");
    }

    void counter(String family, String help, long value) {
        family(family, help, "counter", Long.toString(value));
    }

    /** A family with a sample for each set of further labels. */
    void counters(String family, String help, Map<Map<String, String>, Long> samples) {
        head(family, help, "counter");
        samples.forEach((more, number) -> sample(family, more, number));
    }

    /** The same for values that go up and down. */
    void gauges(String family, String help, Map<Map<String, String>, Long> samples) {
        head(family, help, "gauge");
        samples.forEach((more, number) -> sample(family, more, number));
    }

    /** The same with one more label only. */
    void gauges(String family, String help, String label, Map<String, Long> values) {
        head(family, help, "gauge");
        values.forEach((value, number) -> sample(family, Map.of(label, value), number));
    }

    /** A family whose one sample is 1, and whose label is what it has to say; without a sample when there is none. */
    void info(String family, String help, String label, Optional<String> value) {
        gauges(family, help, label, value.map(known -> Map.of(known, 1L)).orElse(Map.of()));
    }

    void comment(String words) {
        text.append("# ").append(words).append('\n');
    }

    private void sample(String family, Map<String, String> more, long number) {
        text.append(family).append('{').append(own);
        more.forEach((label, value) -> text.append(",%s=\"%s\"".formatted(label, escaped(value))));
        text.append("} ").append(number).append('\n');
    }

    private void head(String family, String help, String type) {
        text.append("# HELP ").append(family).append(' ').append(help).append('\n');
        text.append("# TYPE ").append(family).append(' ').append(type).append('\n');
    }

    private void family(String family, String help, String type, String value) {
        head(family, help, type);
        text.append(family).append(labels).append(' ').append(value).append('\n');
    }

    private static String escaped(String label) {
        return label.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
