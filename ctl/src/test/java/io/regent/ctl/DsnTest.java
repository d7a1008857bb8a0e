package io.regent.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.ctl.Cli.Outcome;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Test;

/** What {@code dsn} promises about a lost host; real clients use its output in LostPrimaryIT. */
class DsnTest {
    private final Cli cli = new Cli()
            .put("leader", "a")
            .put("members/a", "{\"conn_url\":\"postgres://a:5432/x\",\"role\":\"primary\"}")
            .put("members/b", "{\"conn_url\":\"postgres://b:5432/x\",\"role\":\"replica\"}");

    @Test
    void without_a_format_it_prints_what_patronictl_prints() {
        assertThat(cli.run("dsn", "demo")).isEqualTo(new Outcome(0, "host=a port=5432\n", ""));
    }

    @Test
    void libpq_notices_a_lost_host_and_passes_it_within_ten_seconds() {
        String text = cli.run("dsn", "demo", "--format", "libpq").output();

        int idle = number(text, "keepalives_idle")
                + number(text, "keepalives_count") * number(text, "keepalives_interval");
        int sending = number(text, "tcp_user_timeout") / 1000;
        assertThat(Math.max(idle, sending) + sending + number(text, "connect_timeout"))
                .isLessThanOrEqualTo(10);
    }

    @Test
    void the_jdbc_url_limits_no_query_and_the_note_beside_it_names_haproxy() {
        Outcome outcome = cli.run("dsn", "demo", "--format", "jdbc");

        assertThat(outcome.output()).hasLineCount(1).startsWith("jdbc:").doesNotContain("socketTimeout");
        assertThat(outcome.errors()).contains("lost host", "regentctl dsn --format haproxy");
    }

    @Test
    void the_poolers_are_named_once_members_have_them() {
        assertThat(cli.run("dsn", "demo", "--pgbouncer", "--format", "jdbc").errors())
                .contains("regentctl pgbouncer setup");

        cli.put("members/b", "{\"conn_url\":\"postgres://b:5432/x\",\"pgbouncer\":\"b:6432\"}");

        assertThat(cli.run("dsn", "demo", "--pgbouncer", "--format", "jdbc").output())
                .startsWith("jdbc:postgresql://b:6432/")
                .contains("prepareThreshold=0");
        assertThat(cli.run("dsn", "demo", "--pgbouncer", "--format", "libpq").errors())
                .contains("is a standby's", "regentctl dsn --pgbouncer --format haproxy", "prepare_threshold=None");
    }

    @Test
    void haproxy_keeps_the_sessions_of_a_pooler_and_prefers_that_of_the_leader() {
        cli.put(
                "members/a",
                "{\"conn_url\":\"postgres://a:5432/x\",\"pgbouncer\":\"a:6432\",\"api_url\":\"http://a:8008/patroni\"}");
        cli.put("members/b", "{\"conn_url\":\"postgres://b:5432/x\",\"pgbouncer\":\"b:6432\"}");

        assertThat(cli.run("dsn", "demo", "--pgbouncer", "--format", "haproxy").output())
                .startsWith(cli.run("dsn", "demo", "--format", "haproxy").output())
                .endsWith("""
                        listen pgbouncer
                            bind *:5002
                            server a a:6432 check
                            use-server a if { srv_is_up(primary/a) }
                            server b b:6432 check
                        """);
    }

    /** pgjdbc has one connect timeout for all hosts, and leaves 1 ms to those after a lost one. Each attempt has an even chance. */
    @Test
    void pgjdbc_gets_past_a_lost_first_host() {
        cli.put("members/a", "{\"conn_url\":\"postgres://127.0.0.1:%d/x\"}".formatted(DistantHosts.LOST_PORT));
        cli.put("members/b", "{\"conn_url\":\"postgres://127.0.0.1:2/x\"}");
        String url = cli.run("dsn", "demo", "--format", "jdbc").output().strip() + "&socketFactory="
                + DistantHosts.class.getName();

        for (int attempt = 0; attempt < 25 && !DistantHosts.reached; attempt++) {
            assertThatThrownBy(() -> DriverManager.getConnection(url)).isInstanceOf(SQLException.class);
        }

        assertThat(DistantHosts.reached).isTrue();
    }

    /** A network without real connections, in which one host is lost and the others are 5 ms away. */
    public static final class DistantHosts extends SocketFactory {
        static final int LOST_PORT = 1;
        static volatile boolean reached;

        @Override
        public Socket createSocket() {
            return new Socket() {
                @Override
                public void connect(SocketAddress address, int timeout) throws IOException {
                    if (((InetSocketAddress) address).getPort() == LOST_PORT || timeout < 5) {
                        LockSupport.parkNanos(Duration.ofMillis(timeout).toNanos());
                        throw new SocketTimeoutException();
                    }
                    reached = true;
                    throw new ConnectException("no server runs there");
                }
            };
        }

        @Override
        public Socket createSocket(String host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress localHost, int localPort) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) {
            throw new UnsupportedOperationException();
        }
    }

    private static int number(String text, String option) {
        var found = Pattern.compile(" " + option + "=([1-9][0-9]*)").matcher(text);
        assertThat(found.find()).as("%s in %s", option, text).isTrue();
        return Integer.parseInt(found.group(1));
    }
}
