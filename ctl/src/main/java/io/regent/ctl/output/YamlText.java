package io.regent.ctl.output;

import io.regent.settings.yaml.Spelling;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Present;
import org.snakeyaml.engine.v2.api.lowlevel.Serialize;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** YAML with sorted keys, as operators know it from the other product. */
public final class YamlText {

    private static final Spelling SPELLING = new Spelling();
    private static final int WIDTH = 200;

    private YamlText() {}

    /** The value in block style, ended by a line end. */
    public static String block(Object value) {
        return write(value, FlowStyle.BLOCK);
    }

    /** The value on one line, without a line end. */
    public static String flow(Object value) {
        return write(value, FlowStyle.FLOW).strip();
    }

    /** The first value in a text that JSON has no form for: a bare date or time, or no finite number; the text must have been read as YAML before, which limits what its aliases expand to. */
    public static Optional<String> firstBeyondJson(String text) {
        LoadSettings settings = LoadSettings.builder()
                .setSchema(SPELLING)
                .setMaxAliasesForCollections(Integer.MAX_VALUE)
                .build();
        return new Compose(settings).composeString(text).flatMap(YamlText::firstBeyondJson);
    }

    private static Optional<String> firstBeyondJson(Node node) {
        return switch (node) {
            case ScalarNode scalar when Spelling.isBeyondJson(scalar) -> Optional.of(scalar.getValue());
            case SequenceNode list ->
                list.getValue().stream()
                        .flatMap(item -> firstBeyondJson(item).stream())
                        .findFirst();
            case MappingNode map ->
                map.getValue().stream()
                        .flatMap(entry -> firstBeyondJson(entry.getValueNode()).stream())
                        .findFirst();
            default -> Optional.empty();
        };
    }

    private static String write(Object value, FlowStyle style) {
        DumpSettings settings = DumpSettings.builder()
                .setSchema(SPELLING)
                .setWidth(style == FlowStyle.FLOW ? Integer.MAX_VALUE : WIDTH)
                .build();
        var events = new Serialize(settings).serializeOne(node(value, style));
        return new Present(settings).emitToString(events.iterator());
    }

    private static Node node(@Nullable Object value, FlowStyle style) {
        return switch (value) {
            case null -> plain(Tag.NULL, "null");
            case Boolean flag -> plain(Tag.BOOL, flag.toString());
            case Double number -> plain(Tag.FLOAT, Spelling.written(number));
            case Number number -> plain(Tag.INT, number.toString());
            case Map<?, ?> map ->
                new MappingNode(
                        Tag.MAP,
                        map.entrySet().stream()
                                .sorted(Comparator.comparing(entry -> String.valueOf(entry.getKey())))
                                .map(entry -> new NodeTuple(
                                        plain(Tag.STR, String.valueOf(entry.getKey())), node(entry.getValue(), style)))
                                .toList(),
                        map.isEmpty() ? FlowStyle.FLOW : style);
            case List<?> list ->
                new SequenceNode(
                        Tag.SEQ,
                        list.stream().map(item -> node(item, style)).toList(),
                        list.isEmpty() ? FlowStyle.FLOW : style);
            default -> plain(Tag.STR, value.toString());
        };
    }

    /** The writer quotes what needs it, except that it knows a bare form for several lines that readers know not. */
    private static Node plain(Tag tag, String text) {
        return new ScalarNode(tag, text, text.contains("\n") ? ScalarStyle.SINGLE_QUOTED : ScalarStyle.PLAIN);
    }
}
