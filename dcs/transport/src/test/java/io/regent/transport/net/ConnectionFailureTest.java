package io.regent.transport.net;

import static io.regent.transport.net.ConnectionFailure.describe;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class ConnectionFailureTest {

    @Test
    void an_unreachable_server_a_timeout_and_an_unknown_host_differ() {
        assertThat(describe(new IOException(new ConnectException("Connection refused"))))
                .isEqualTo("unreachable (Connection refused)");
        assertThat(describe(new ConnectException("Connection refused (connect failed)")))
                .isEqualTo("unreachable (Connection refused)");
        assertThat(describe(new SocketTimeoutException("Read timed out"))).isEqualTo("timed out");
        assertThat(describe(new UnknownHostException("etcd-1"))).isEqualTo("cannot resolve host name etcd-1");
    }

    @Test
    void only_a_rejected_certificate_is_a_failed_verification() {
        assertThat(describe(new SSLHandshakeException("PKIX", new CertPathBuilderException("no path"))))
                .isEqualTo("TLS verification failed: the certificate is not signed by a trusted CA");
        assertThat(describe(new SSLHandshakeException("alert", new CertificateException("No name matching pg-1"))))
                .isEqualTo("TLS verification failed: No name matching pg-1");
        assertThat(describe(new SSLHandshakeException("protocol_version")))
                .isEqualTo("TLS handshake failed: protocol_version");
    }
}
