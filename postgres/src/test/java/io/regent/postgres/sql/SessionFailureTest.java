package io.regent.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.postgres.LoginFailure;
import java.io.EOFException;
import java.sql.SQLException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class SessionFailureTest {

    @Test
    void a_server_that_hangs_up_in_the_handshake_has_failed_no_tls_verification() {
        var hangUp = new SSLHandshakeException("Remote host terminated the handshake", new EOFException());

        assertThat(SessionFailure.of(new SQLException("SSL error", "08006", hangUp))
                        .login())
                .isEmpty();
    }

    @Test
    void an_alert_is_a_failed_tls_verification() {
        var alert = new SSLHandshakeException("Received fatal alert: unknown_ca");

        assertThat(SessionFailure.of(new SQLException("SSL error", "08006", alert))
                        .login())
                .contains(LoginFailure.TLS);
    }
}
