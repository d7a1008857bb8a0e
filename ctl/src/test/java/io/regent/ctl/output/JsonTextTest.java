package io.regent.ctl.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonTextTest {

    @Test
    void text_is_escaped_as_python_escapes_it() {
        assertThat(JsonText.of(Map.of("ä", List.of("\"\\/\b\f\n\r\t", "\033\177", "😀"))))
                .isEqualTo("{\"\\u00e4\": [\"\\\"\\\\/\\b\\f\\n\\r\\t\", \"\\u001b\\u007f\", \"\\ud83d\\ude00\"]}");
    }
}
