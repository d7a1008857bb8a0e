package io.regent.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.Spec;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CipherListTest {

    private static final String TLS_1_3 = "TLS_AES_256_GCM_SHA384";
    private static final List<String> AVAILABLE = List.of(
            TLS_1_3,
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_DHE_RSA_WITH_AES_256_CBC_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
            "TLS_RSA_WITH_AES_128_CBC_SHA");

    /** What {@code openssl ciphers -s} selects of the same suites. */
    @ParameterizedTest
    @Spec("CFG-107")
    @CsvSource(
            delimiter = '|',
            value = {
                "ECDHE-RSA-AES128-GCM-SHA256|2",
                "ECDHE-RSA-CHACHA20-POLY1305:ECDHE-RSA-AES128-GCM-SHA256|3 2",
                "AES128-SHA,DHE-RSA-AES256-SHA256|6 4",
                "ECDHE+AESGCM:!aECDSA|2",
                "AES256:!SHA1|1 4",
                "HIGH:!kRSA:!ECDHE|4",
                "ALL:!TLSv1.2|5 6",
                "ECDHE-RSA-AES256-GCM-SHA384:ECDHE-RSA-AES128-GCM-SHA256:!SSLv1:!SSLv2:!SSLv3:!TLSv1:!TLSv1.1|2",
                "aECDSA:CHACHA20:nonsense|1 3",
                "AES:+AESGCM|4 5 6 1 2",
                "CHACHA20:AES128:@STRENGTH|3 2 6",
                "HIGH:-AES:AES128-SHA|3 6",
                "HIGH:!AES:AES128-SHA|3",
            })
    void a_list_selects_what_openssl_selects(String list, String positions) {
        assertThat(CipherList.select("restapi.ciphers", list, AVAILABLE))
                .startsWith(TLS_1_3)
                .extracting(AVAILABLE::indexOf)
                .extracting(String::valueOf)
                .containsExactly(("0 " + positions).split(" "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"!TLSv1", "nonsense", "RC4", ":"})
    void a_list_that_selects_nothing_is_refused(String list) {
        assertThatThrownBy(() -> CipherList.select("restapi.ciphers", list, AVAILABLE))
                .isInstanceOf(InvalidTls.class)
                .hasMessageStartingWith(
                        "restapi.ciphers: '%s' is not allowed, it must select at least one".formatted(list));
    }

    @Test
    void every_suite_of_java_that_needs_a_name_has_one() throws Exception {
        List<String> own = List.of(
                javax.net.ssl.SSLContext.getDefault().getDefaultSSLParameters().getCipherSuites());

        assertThat(CipherList.select("restapi.ciphers", "ALL", own)).containsExactlyInAnyOrderElementsOf(own);
    }
}
