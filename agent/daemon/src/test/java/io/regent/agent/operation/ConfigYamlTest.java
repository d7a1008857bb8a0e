package io.regent.agent.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.restapi.YamlAnswer.Invalid;
import io.regent.restapi.YamlAnswer.Parsed;
import io.regent.settings.yaml.Yaml;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigYamlTest {

    @Test
    void values_keep_their_types_in_a_round_trip() {
        var config = Map.of("ttl", 30, "pause", true, "texts", List.of("on", "0700", "2026-03-01", "a: b # c", ""));

        assertThat(ConfigYaml.parse(Yaml.write(config))).isEqualTo(new Parsed(config, List.of()));
    }

    @Test
    void a_duplicate_key_gets_a_warning_with_its_line() {
        assertThat(ConfigYaml.parse("ttl: 30\nttl: 40\n"))
                .isInstanceOfSatisfying(
                        Parsed.class,
                        parsed -> assertThat(parsed.warnings())
                                .singleElement()
                                .asString()
                                .contains("ttl", "2")
                                .doesNotContain("Fault["));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ttl", "- 1", "ttl: [30", "a: {b: [.inf]}"})
    void text_that_the_dcs_cannot_store_is_invalid(String yaml) {
        assertThat(ConfigYaml.parse(yaml)).isInstanceOf(Invalid.class);
    }

    @Test
    void oversized_and_deeply_nested_texts_are_invalid() {
        assertThat(ConfigYaml.parse("a: " + "b".repeat(40_000))).isInstanceOf(Invalid.class);
        assertThat(ConfigYaml.parse("- ".repeat(16_000))).isInstanceOf(Invalid.class);
    }
}
