package io.regent.agent.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalesTest {

    private final Locales locales = new Locales(Optional.of("C\nC.utf8\nen_US.utf8\nen_US"));

    @Test
    void a_joining_host_needs_the_locales_of_the_cluster() {
        assertThatThrownBy(() -> locales.require(List.of("C", "en_US.UTF-8", "de_DE.UTF-8")))
                .hasMessageContaining("lacks: de_DE.UTF-8.");
    }

    @ParameterizedTest
    @CsvSource({"en_US.UTF-8,en_US.UTF-8", "de_DE.UTF-8,C.UTF-8", "en_US,C.UTF-8"})
    void lang_counts_if_it_is_installed_and_utf8(String lang, String chosen) {
        assertThat(locales.forInitdb(Optional.empty(), Map.of("LANG", lang))).isEqualTo(chosen);
    }
}
