package io.regent.postgres.error;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class ErrorTextTest {

    @Test
    void a_cause_that_only_the_class_has_is_put_into_words() {
        assertThat(ErrorText.of(new UncheckedIOException(new AccessDeniedException("/data"))))
                .isEqualTo("/data: Permission denied");
        assertThat(ErrorText.of(new ExecutionException(new TimeoutException()))).isEqualTo("timed out");
        assertThat(ErrorText.of(new UnknownHostException("pg-9"))).isEqualTo("cannot resolve host name pg-9");
    }

    @Test
    void class_names_inside_a_message_are_left_out() {
        assertThat(ErrorText.of(new IOException(
                        "PKIX path validation failed: java.security.cert.CertPathValidatorException: expired")))
                .isEqualTo("PKIX path validation failed: expired");
    }
}
