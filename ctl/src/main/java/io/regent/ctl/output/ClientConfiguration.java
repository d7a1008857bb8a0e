package io.regent.ctl.output;

import io.regent.dcs.HostPort;
import io.regent.dcs.Member;
import io.regent.postgres.os.ShellWords;
import io.regent.settings.values.ListenAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Generates client configurations that find a member of the right role by themselves, also after a failover.
 *
 * @param members each of them has published its PostgreSQL address
 * @param throughPoolers whether clients connect to the members' PgBouncers
 */
public record ClientConfiguration(List<Member> members, boolean throughPoolers) {

    /** Which servers a client accepts, with the values for libpq's {@code target_session_attrs} and JDBC's {@code targetServerType}. */
    public enum TargetRole {
        PRIMARY("read-write", "primary"),
        STANDBY("read-only", "secondary"),
        ANY("any", "any");

        private final String libpq;
        private final String jdbc;

        TargetRole(String libpq, String jdbc) {
            this.libpq = libpq;
            this.jdbc = jdbc;
        }
    }

    private static final int HTTP = 80;
    private static final int HTTPS = 443;

    /** In seconds, for each host. It is libpq's minimum before version 17. */
    private static final int CONNECT_TIMEOUT = 2;

    /**
     * The seconds after which libpq gives up a host that acknowledges nothing. The host's kernel answers keepalives, so a long query is not affected. A query
     * that is sent just before the keepalives expire starts this time again, so twice this time and one {@link #CONNECT_TIMEOUT} make 10 s.
     */
    private static final int SILENCE_TIMEOUT = 4;

    /** What a user of {@link #libpq} must know. Linux also applies {@code tcp_user_timeout} to a peer whose receive window stays closed. */
    public static final String LIBPQ_LIMITS = """
            Note: this string needs libpq 12 or later on Linux. With psycopg 3 it needs version 3.1.13, and with Ruby's pg version 1.6.
            Other clients get past a lost host in time only through an HAProxy on their own host: regentctl dsn --format haproxy
            Leave out tcp_user_timeout for COPY FROM and pg_restore: it also ends a session whose server reads none of the waiting data for %d s.\
            """.formatted(SILENCE_TIMEOUT);

    /** What a user of {@link #jdbc} must know. pgjdbc 42.7 can set neither the keepalive times nor {@code TCP_USER_TIMEOUT}. */
    public static final String JDBC_LIMITS = """
            Note: a pgjdbc session on a lost host hangs for 15 minutes or more. Its only remedy, socketTimeout, also ends longer queries.
            To notice a lost host within 10 s, connect through an HAProxy on the application's host: regentctl dsn --format haproxy\
            """;

    /** What a user of a connection string with the poolers must know besides. */
    public static final String POOLER_LIMITS = """
            Note: the loss of a pooler's host affects its sessions, even if that host is a standby's.
            HAProxy prefers the leader's pooler, at port 5002: regentctl dsn --pgbouncer --format haproxy
            Prepared statements need PgBouncer 1.24, and in psycopg also libpq 17. Otherwise set psycopg's prepare_threshold=None.\
            """;

    /** A libpq connection string. {@code tls} has {@code sslmode} and {@code sslrootcert} if they are set. */
    public String libpq(TargetRole targetRole, Map<String, String> tls) {
        var text = new StringBuilder("host=%s port=%s target_session_attrs=%s"
                .formatted(
                        joined(HostPort::host), joined(address -> Integer.toString(address.port())), targetRole.libpq));
        text.append(
                " connect_timeout=%d tcp_user_timeout=%d keepalives_idle=1 keepalives_interval=1 keepalives_count=%d"
                        .formatted(
                                CONNECT_TIMEOUT,
                                Duration.ofSeconds(SILENCE_TIMEOUT).toMillis(),
                                SILENCE_TIMEOUT - 1));
        tls.forEach((name, value) -> text.append(
                " %s=%s".formatted(name, isPlain(value) ? value : "'" + value.replaceAll("['\\\\]", "\\\\$0") + "'")));
        return text.toString();
    }

    /** A JDBC URL. {@code tls} is as for {@link #libpq(TargetRole, Map)}. */
    public String jdbc(TargetRole targetRole, Map<String, String> tls) {
        var text = new StringBuilder(
                "jdbc:postgresql://%s/postgres?targetServerType=%s&connectTimeout=%d&tcpKeepAlive=true"
                        .formatted(joined(HostPort::text), targetRole.jdbc, CONNECT_TIMEOUT));
        // pgjdbc has one connectTimeout for all hosts. In a fixed order, a lost host would always use it up.
        text.append("&loadBalanceHosts=true");
        if (throughPoolers) {
            // PgBouncer keeps prepared statements by default only from version 1.24 on.
            text.append("&prepareThreshold=0");
        }
        tls.forEach((name, value) -> text.append(
                "&%s=%s".formatted(name, isPlain(value) ? value : URLEncoder.encode(value, StandardCharsets.UTF_8))));
        return text.toString();
    }

    /**
     * A complete {@code haproxy.cfg}.
     *
     * @param ca the CA file that verifies the REST APIs that use TLS; empty for no verification
     * @param clientCertificate whether health checks need a client certificate
     */
    public String haproxy(Optional<String> ca, boolean clientCertificate) {
        String tls = " check-ssl "
                + ca.map(file -> "verify required ca-file " + ShellWords.quoted(file))
                        .orElse("verify none")
                + (clientCertificate ? " crt /etc/haproxy/regent-client.pem" : "");
        String servers = members.stream().map(member -> server(member, tls)).collect(Collectors.joining("\n"));
        return """
                # Applications connect to port 5000 to write and to port 5001 to read.
                global
                    maxconn 4000

                defaults
                    mode tcp
                    retries 2
                    timeout connect 4s
                    # No limit for long queries. Keepalives end the sessions of a lost client.
                    timeout client 24d
                    timeout server 24d
                    option clitcpka
                    clitcpka-idle 30s
                    clitcpka-intvl 10s
                    clitcpka-cnt 3
                    timeout check 5s
                    default-server inter 1s fall 2 rise 1 on-marked-down shutdown-sessions

                listen primary
                    bind *:5000
                    option httpchk GET /primary
                    http-check expect status 200
                %s

                listen replicas
                    bind *:5001
                    balance roundrobin
                    option httpchk GET /replica?stuck=false&lag=128MB
                    http-check expect status 200
                %s""".formatted(servers, servers) + (throughPoolers ? poolerSection() : "");
    }

    /** Only the loss of a pooler ends its sessions, so they survive a switchover. */
    private String poolerSection() {
        var text = new StringBuilder("""


                # Port 5002 leads to a PgBouncer. A new session gets the leader's, which the loss of a standby does not affect.
                listen pgbouncer
                    bind *:5002""");
        for (Member member : members) {
            pooler(member).ifPresent(address -> {
                text.append("\n    server %s %s check".formatted(serverName(member), address.text()));
                restApi(member)
                        .ifPresent(_ -> text.append(
                                "\n    use-server %1$s if { srv_is_up(primary/%1$s) }".formatted(serverName(member))));
            });
        }
        return text.toString();
    }

    /** The address of the member's PgBouncer, if it has one. */
    public static Optional<HostPort> pooler(Member member) {
        return member.pgbouncer().flatMap(address -> ListenAddress.parseOne(address, OptionalInt.empty()));
    }

    private static String serverName(Member member) {
        return Pattern.compile("[^\\w.-]")
                .matcher(member.name().value())
                .replaceAll(other -> ":%x".formatted(other.group().codePointAt(0)));
    }

    private static boolean usesHttps(Member member) {
        return member.apiUrl().orElse("").startsWith("https:");
    }

    private static Optional<HostPort> restApi(Member member) {
        return HostPort.ofUrl(member.apiUrl().orElse(""), usesHttps(member) ? HTTPS : HTTP);
    }

    private static String server(Member member, String tls) {
        String name = serverName(member);
        HostPort address = member.address().orElseThrow();
        return restApi(member)
                .map(api -> "    server %s %s check%s port %d%s"
                        .formatted(
                                name,
                                address.text(),
                                api.host().equals(address.host()) ? "" : " addr " + api.hostText(),
                                api.port(),
                                usesHttps(member) ? tls : ""))
                .orElse("    # %s has not published the address of its REST API".formatted(name));
    }

    private String joined(Function<HostPort, String> part) {
        return members.stream()
                .flatMap(member -> (throughPoolers ? pooler(member) : member.address()).stream())
                .map(part)
                .collect(Collectors.joining(","));
    }

    private static boolean isPlain(String value) {
        return value.matches("[\\w/.@-]+");
    }
}
