package io.regent.it.adoption;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.it.harness.Clusters;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code regent init} on a host where PostgreSQL runs, judged by what its clients see. */
class InitAdoptionIT {

    private static final String FIRST = "host=127.0.0.1";
    private static final String SECOND = "host=127.0.0.3";
    private static final String INIT = "regent init --yes --name a --address 127.0.0.2 --ttl 60";
    private static final String JOIN = " --yes --name b --address 127.0.0.3 --directory /srv/b --bin-dir /opt/pgsql";

    private static final String SETTINGS = """
            timezone = 'Asia/Tokyo'
            datestyle = 'iso, dmy'
            search_path = '"$user", shop, public'
            lock_timeout = '7min'
            max_connections = 60
            log_file_mode = 0640
            tcp_keepalives_idle = 60
            tcp_user_timeout = '5min'
            shop.tenant = '007 o''clock'
            shop.jwt_secret = 'hush-hush'
            archive_mode = on
            archive_command = 'cp %p /srv/archive/%f'
            """;

    /** What two members cannot have in common, and what the manual announces. */
    private static final List<String> OF_A_MEMBER = List.of(
            "config_file",
            "data_directory",
            "external_pid_file",
            "hba_file",
            "ident_file",
            "stats_temp_directory",
            "listen_addresses",
            "unix_socket_directories",
            "ssl_cert_file",
            "ssl_key_file",
            "cluster_name",
            "synchronous_standby_names",
            "primary_conninfo",
            "primary_slot_name",
            "wal_keep_size");

    @RegisterExtension
    final Clusters clusters = new Clusters();

    private DistributionHost host;

    @BeforeEach
    void boot() throws IOException {
        host = new DistributionHost(clusters.workspace());
        // A failure shows the journal, so the second member logs there too.
        host.sh("systemd-run tail -F -n +1 /srv/b/state/regent.log");
    }

    @Test
    void a_server_with_slots_a_subscription_and_a_synchronous_standby_keeps_them() throws IOException {
        startDebian();
        startNeighbors();
        host.sh(
                "pg cp /srv/pg/ssl-cert-snakeoil.pem /srv/pg/own.pem; echo \"ssl_cert_file = '/srv/pg/own.pem'\" >>$CONF/postgresql.conf");
        host.sql(FIRST, "ALTER SYSTEM SET synchronous_standby_names = 'theirs'");
        host.sql(FIRST, "SELECT pg_reload_conf()");
        host.await(FIRST, "SELECT sync_state FROM pg_stat_replication WHERE application_name = 'theirs'", "sync");
        List<String> before = settings(FIRST);

        assertThat(adoptUnderClient(" --data-dir $DATA"))
                .contains("synchronous_mode is off")
                .doesNotContain("wal_log_hints", "no standby can join", "restart_after_crash");

        assertThat(changed(before, FIRST)).isSubsetOf("wal_keep_size", "hot_standby_feedback");
        assertThat(host.sql(FIRST, "SELECT string_agg(slot_name, ' ' ORDER BY slot_name) FROM pg_replication_slots"))
                .contains("barman", "etl", "theirs");
        assertThat(host.sql(FIRST, "SELECT has_database_privilege('regent_rewind', 'postgres', 'CONNECT')"))
                .isEqualTo("t");
        host.await(FIRST + " port=5440", "SELECT count(*) FROM orders", host.sql(FIRST, "SELECT count(*) FROM orders"));
        assertSubscribesAndArchives(FIRST);
    }

    @Test
    @FullRun.Only
    void debians_server_has_the_same_settings_after_a_switchover_and_returns_to_plain_postgresql() throws IOException {
        startDebian();
        startNeighbors();
        assertThat(host.run(INIT).failure()).contains("several", "--data-dir");
        assertThat(host.run(INIT + " --data-dir /srv/pg/theirs").failure()).contains("is a standby");
        List<String> before = settings(FIRST);

        host.sh(joinLine(adoptUnderClient(" --data-dir $DATA")));
        host.await(SECOND, "SELECT count(*) FROM pg_replication_slots WHERE slot_name IN ('etl', 'barman')", "2");
        assertThat(host.sql(verifiedConnection(), "SELECT inet_server_addr()")).isEqualTo("127.0.0.2");
        switchOver("b", SECOND);

        assertThat(changed(before, SECOND))
                .filteredOn(name -> !OF_A_MEMBER.contains(name))
                .isSubsetOf("hot_standby_feedback", "restart_after_crash");
        assertSubscribesAndArchives(SECOND);
        assertThat(host.sql(SECOND, "SELECT count(*) > 0 FROM pg_logical_slot_peek_changes('etl', NULL, NULL)"))
                .isEqualTo("t");
        assertThat(host.run("regentctl doctor").output()).doesNotContain("[parameters-differ]", "[foreign-starter]");
        host.sql(FIRST, "ALTER SYSTEM SET timezone = 'Europe/Paris'");
        host.sql(FIRST, "SELECT pg_reload_conf()");
        assertThat(host.run("regentctl doctor").output())
                .contains("[parameters-differ]", "Asia/Tokyo", "Europe/Paris", "(ALTER SYSTEM)");
        host.sql(FIRST, "ALTER SYSTEM RESET timezone");
        host.sql(FIRST, "SELECT pg_reload_conf()");
        switchOver("a", FIRST);
        assertReturnsToPlainPostgresql(before);
    }

    @Test
    @FullRun.Only
    void red_hats_server_gets_tls_and_a_standby_after_the_restart_that_init_lists() throws IOException {
        startRedHat();
        List<String> before = settings(FIRST);

        String output = adoptUnderClient("");

        assertThat(changed(before, FIRST))
                .containsExactlyInAnyOrder(
                        "restart_after_crash", "ssl", "ssl_cert_file", "ssl_key_file", "wal_keep_size");
        assertThat(output).contains("restart_after_crash changes to off");
        assertThat(host.sql(FIRST, "SELECT name FROM pg_settings WHERE pending_restart")
                        .lines())
                .contains("listen_addresses", "wal_log_hints")
                .allMatch(name -> output.contains("- " + name + ": "));
        assertThat(host.run(joinLine(output)).output()).contains("regentctl rollout run main");
        host.sh(line(output, "regentctl rollout run") + " --force");
        host.sh("mv /srv/pg/shop.conf /srv/pg/away; " + joinLine(output) + "; mv /srv/pg/away /srv/pg/shop.conf");
        switchOver("b", SECOND);
        assertThat(changed(before, SECOND))
                .filteredOn(name -> !OF_A_MEMBER.contains(name))
                .containsExactlyInAnyOrder("restart_after_crash", "ssl", "wal_log_hints");
        assertClientsFindTheSecondOverTls();
        switchOver("a", FIRST);
        assertReturnsToPlainPostgresql(before);
    }

    @Test
    @FullRun.Only
    void a_server_that_archives_is_adopted_although_it_has_no_table() {
        host.installDebian();
        host.sh("echo \"$1\" >$CONF/conf.d/shop.conf; systemctl start $UNIT", SETTINGS);

        assertThat(host.sh(INIT.replace("--ttl 60", "--ttl 20"))).contains("adopted");

        host.sh("regent --validate-config --ignore-listen-port /etc/regent/regent.yml");
        host.await("test -e /srv/archive/" + host.sh("pg psql -Atc 'SELECT pg_walfile_name(pg_switch_wal())'"));
    }

    @Test
    @FullRun.Only
    void a_refusal_or_a_failure_leaves_the_server_as_it_was() throws IOException {
        startRedHat();
        host.sh(
                "echo 'host all staff samenet ldap ldapserver=localhost ldapbasedn=x ldapbindpasswd=hush-hush' >>$CONF/pg_hba.conf");
        assertThat(host.run(INIT).output()).contains("pg_hba.conf has changed since");
        host.sql(FIRST, "CREATE ROLE regent; SELECT pg_reload_conf()");
        String state =
                "ls $DATA; stat -c '%U %a' $CONF/*.conf; cat $CONF/*.conf; head -n 1 $DATA/postmaster.pid; systemctl is-enabled $UNIT; systemctl cat $UNIT; pg psql -Atc '\\du'";
        String files = host.sh(state);
        List<String> before = settings(FIRST);
        // Ctrl-C comes when the agent leads and has rewritten the configuration.
        host.sh(
                "mkdir /etc/systemd/system/regent.service.d; echo \"$1\" >/etc/systemd/system/regent.service.d/late.conf; systemctl daemon-reload",
                """
                [Service]
                TimeoutStartSec=0
                ExecStartPost=+/bin/sh -c 'until [ -e /var/lib/pgsql/data/patroni.dynamic.json ]; do sleep 1; done; kill $$(cat /srv/init.pid); sleep 3'
                """);

        assertThat(host.run("echo $$ >/srv/init.pid; exec " + INIT).output()).contains("regent_2", "interrupted");

        host.await("! pgrep -u postgres -x 'java|regent'");
        assertThat(host.sh(state)).isEqualTo(files);
        assertThat(changed(before, FIRST)).isEmpty();
        host.sh("rm -r /etc/systemd/system/regent.service.d; systemctl daemon-reload");
        adoptUnderClient("");
    }

    private void startDebian() {
        host.installDebian();
        host.sh(
                "echo \"$1\" >$CONF/conf.d/shop.conf",
                SETTINGS + "listen_addresses = '127.0.0.1, 127.0.0.2'\nwal_level = logical");
        start();
    }

    private void startRedHat() {
        host.installRedHat();
        host.sh(
                "echo \"$1\" >/srv/pg/shop.conf; echo \"include '/srv/pg/shop.conf'\" >>$CONF/postgresql.conf",
                SETTINGS);
        start();
    }

    private void start() {
        host.sh("""
                systemctl start $UNIT
                pg psql -c 'REVOKE CONNECT ON DATABASE postgres FROM PUBLIC'
                pg psql -c "ALTER ROLE postgres PASSWORD 'old'; CREATE TABLE orders (pid int)" -c "ALTER SYSTEM SET work_mem = '7MB'" -c 'SELECT pg_reload_conf()'
                """);
    }

    /** A standby that is no member, a publisher, and two idle slots. */
    private void startNeighbors() {
        host.sh("""
                pg pg_basebackup -N -c fast -D /srv/pg/theirs -R -C -S theirs -d application_name=theirs
                pg touch /srv/pg/theirs/postgresql.conf
                pg cp $CONF/pg_hba.conf /srv/pg/theirs
                pg pg_ctl start -D /srv/pg/theirs -l /srv/pg/theirs.log -o '-p 5440'
                pg initdb -N -D /srv/pg/publisher
                pg pg_ctl start -D /srv/pg/publisher -l /srv/pg/publisher.log -o '-p 5441 -c wal_level=logical'
                pg psql -p 5441 -c 'CREATE TABLE prices (n int); CREATE PUBLICATION prices FOR TABLE prices'
                pg psql -c 'CREATE TABLE prices (n int)' -c "CREATE SUBSCRIPTION prices CONNECTION 'port=5441' PUBLICATION prices"
                pg psql -c "SELECT pg_create_physical_replication_slot('barman', true), pg_create_logical_replication_slot('etl', 'test_decoding')"
                """);
    }

    /** One connection writes from before the adoption until the former unit has been restarted and stopped, as package updates do it. */
    private String adoptUnderClient(String options) {
        host.sh(
                "systemd-run --unit=client --uid=postgres sh -c \"$1\"",
                "while echo 'INSERT INTO orders SELECT pg_backend_pid();'; do sleep 0.2; done | /opt/pgsql/psql -q -v ON_ERROR_STOP=1");
        host.await(FIRST, "SELECT count(*) > 0 FROM orders", "t");

        String output = host.sh(INIT + options);

        host.await(
                FIRST, "SELECT sourcefile LIKE '%/postgresql.conf' FROM pg_settings WHERE name = 'lock_timeout'", "t");
        host.sh("systemctl restart $UNIT; systemctl stop $UNIT postgresql");
        host.await(
                FIRST,
                "SELECT count(*) > 5 + %s AND count(DISTINCT pid) = 1 FROM orders"
                        .formatted(host.sql(FIRST, "SELECT count(*) FROM orders")),
                "t");
        host.sh("systemctl stop client");
        assertThat(output + host.sh("regentctl show-config"))
                .contains("Asia/Tokyo")
                .doesNotContain("hush-hush");
        return output;
    }

    private void switchOver(String member, String connection) {
        host.await("regentctl switchover --force --candidate %1$s || true; regentctl list | grep ' %1$s .*Leader'"
                .formatted(member));
        host.await(connection, "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'", "1");
        // Of two members the leader has the only vote, and needs it to start alone.
        host.await(
                "journalctl | grep '127.0.0.%d:2222 is no longer a voter'".formatted(connection.equals(FIRST) ? 3 : 2));
    }

    private void assertSubscribesAndArchives(String primary) {
        host.sql(FIRST + " port=5441", "INSERT INTO prices VALUES (1)");
        host.await(primary, "SELECT count(*) FROM prices", "1");
        host.await("test -e /srv/archive/" + host.sql(primary, "SELECT pg_walfile_name(pg_switch_wal())"));
    }

    private String verifiedConnection() {
        String libpq = host.sh("regentctl dsn --format libpq");
        assertThat(libpq).contains("sslmode=verify-full");
        return libpq;
    }

    private void assertClientsFindTheSecondOverTls() {
        assertThat(host.sql(verifiedConnection(), "SELECT inet_server_addr()")).isEqualTo("127.0.0.3");
        host.sh(
                "regentctl dsn --format haproxy >/srv/haproxy.cfg; grep 'verify required' /srv/haproxy.cfg; systemd-run haproxy -db -f /srv/haproxy.cfg");
        host.await("journalctl -t haproxy | grep 'primary/a is DOWN.*503'");
        host.await(FIRST + " port=5000", "SELECT inet_server_addr()", "127.0.0.3");
        host.await(FIRST + " port=5001", "SELECT inet_server_addr()", "127.0.0.2");
    }

    /** Before that, a boot without Regent shows that the former unit starts nothing. */
    private void assertReturnsToPlainPostgresql(List<String> before) {
        String orders = host.sql(FIRST, "SELECT count(*) FROM orders");

        assertThat(host.run("regent leave --yes").failure()).contains("must leave last");
        host.sh(
                "regent leave --yes --directory /srv/b; test -e /srv/b/state/data/standby.signal; systemctl disable regent");
        host.reboot();
        host.sh("systemctl start multi-user.target $UNIT");
        assertThat(host.run("pgrep -x postgres").output()).isEmpty();
        host.sh("systemctl enable --now regent");
        host.await(FIRST, "SELECT pg_is_in_recovery()", "f");
        host.sql(FIRST, "SET ROLE regent; CREATE TABLE of_the_agent ()");

        host.sh("echo \"shared_preload_libraries = 'missing'\" >>$DATA/postgresql.auto.conf");
        assertThat(host.run("regent leave --yes").failure())
                .contains("PostgreSQL is stopped", "run regent leave again");
        host.sh("sed -i /missing/d $DATA/postgresql.auto.conf; regent leave --yes");
        host.reboot();

        host.await("systemctl is-active $UNIT");
        host.await(FIRST, "SELECT count(*) FROM pg_roles WHERE rolname LIKE 'regent%'", "0");
        assertThat(host.sh("grep -c regent $CONF/pg_hba.conf || :; ls -A /etc/regent; regent leave")
                        .lines())
                .containsExactly("0", "Regent is not configured in /etc/regent. Nothing was changed.");
        assertThat(host.sql(FIRST, "SELECT tableowner FROM pg_tables WHERE tablename = 'of_the_agent'"))
                .isEqualTo("postgres");
        assertThat(changed(before, FIRST))
                .isSubsetOf("listen_addresses", "ssl", "ssl_cert_file", "ssl_key_file", "wal_log_hints");
        assertThat(host.sql(FIRST, "INSERT INTO orders VALUES (0); SELECT count(*) - 1 FROM orders"))
                .isEqualTo(orders);
    }

    private List<String> settings(String connection) {
        return host.sql(
                        connection,
                        "SELECT name, setting FROM pg_settings UNION ALL SELECT name, current_setting(name) FROM unnest('{shop.tenant,shop.jwt_secret}'::text[]) name")
                .lines()
                .toList();
    }

    private List<String> changed(List<String> before, String connection) {
        return settings(connection).stream()
                .filter(row -> !before.contains(row))
                .map(row -> row.substring(0, row.indexOf('|')))
                .toList();
    }

    private static String joinLine(String output) {
        return line(output, "regent join") + JOIN;
    }

    private static String line(String output, String command) {
        return output.substring(output.lastIndexOf(command)).lines().findFirst().orElseThrow();
    }
}
