package io.regent.settings.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Text as it comes from the editors and shells of other systems. */
class EncodedTextTest {

    private static final String TEXT = "scope: Größe €\r\n";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void a_mark_tells_the_encoding_and_is_no_letter(String charset) throws Exception {
        assertThat(EncodedText.decode(("\uFEFF" + TEXT).getBytes(Charset.forName(charset))))
                .isEqualTo(TEXT);
    }

    @Test
    void without_a_mark_it_is_utf_8() throws Exception {
        assertThat(EncodedText.decode(TEXT.getBytes(StandardCharsets.UTF_8))).isEqualTo(TEXT);
        assertThat(EncodedText.decode(new byte[0])).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ISO-8859-1 | line 2, column 6 is not in UTF-8 but most likely in Windows-1252 or Latin-1; save it in UTF-8",
                "UTF-16LE | line 1, column 2 has a zero byte, as in UTF-16 without a byte-order mark; save it in UTF-8",
            })
    void a_letter_that_would_be_lost_is_told_with_its_place(String charset, String problem) {
        byte[] bytes = "a: 1\nb: Gr\u00F6\u00DFe".getBytes(Charset.forName(charset));

        assertThatThrownBy(() -> EncodedText.decode(bytes)).hasMessage(problem);
    }

    @Test
    void half_a_letter_at_the_end_is_told_as_well() {
        assertThatThrownBy(() -> EncodedText.decode(new byte[] {'a', (byte) 0xC3}))
                .hasMessageStartingWith("line 1, column 2 is not in UTF-8");
        assertThatThrownBy(() -> EncodedText.decode(new byte[] {(byte) 0xFF, (byte) 0xFE, 'a'}))
                .hasMessage("line 1, column 1 is not in UTF-16LE; save it in UTF-8");
    }
}
