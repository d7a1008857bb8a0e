package io.regent.it.life;

import io.regent.it.harness.WaitFor;

/** Tasks in which a standby can no longer follow, and is repaired by its agent (docs/self-repair.md). */
final class Repairs {

    private Repairs() {}

    /** The primary removes WAL that a stopped standby needs, as when its slot is dropped or invalidated. */
    static void loseWal(LifecycleRun lifecycle) {
        loseWal(lifecycle, lifecycle.randomElement(lifecycle.cluster().standbys()));
    }

    static void loseWal(LifecycleRun lifecycle, Host standby) {
        Host primary = lifecycle.cluster().primary();
        standby.runRecorded("systemctl stop %s", standby.service());
        String needed = primary.query("SELECT pg_walfile_name(pg_current_wal_lsn())");
        WaitFor.until("the primary to remove " + needed, WaitFor.WAIT_LIMIT, () -> {
            primary.query("SELECT pg_switch_wal()");
            primary.query("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '%s'"
                    .formatted(standby));
            primary.query("CHECKPOINT");
            return primary.query("SELECT name FROM pg_ls_waldir() WHERE name = '%s'".formatted(needed))
                    .isEmpty();
        });
        startAndAwaitLogLine(standby, "fetching it from the backup repository");
    }

    /** Somebody promotes a standby by hand, and writes to it. It keeps that commit until {@code regentctl rejoin} (docs/failover.md). */
    static void diverge(LifecycleRun lifecycle) {
        Host standby = lifecycle.randomElement(lifecycle.cluster().standbys());
        String pgCtl = "runuser -u postgres -- /usr/lib/postgresql/%d/bin/pg_ctl -D %s"
                .formatted(lifecycle.cluster().version(), standby.query("SHOW data_directory"));
        String config = standby.query("SHOW config_file");
        standby.runRecorded("systemctl stop regent");
        standby.runRecorded(
                "%s -l /dev/null -o '-c config_file=%s -c listen_addresses= -c archive_mode=off -c synchronous_commit=local' start",
                pgCtl, config);
        standby.runRecorded("%s promote", pgCtl);
        standby.runSqlRecorded("postgres", "CREATE TABLE stray ()");
        standby.runRecorded("%s stop", pgCtl);
        startAndAwaitLogLine(standby, "run regentctl rejoin");
        WaitFor.until(
                "regentctl doctor to report the commit of " + standby,
                WaitFor.WAIT_LIMIT,
                () -> standby.run("regentctl doctor").output().contains("commits-kept"));
        lifecycle.regentctl("rejoin %s %s --force", lifecycle.cluster().name(), standby);
    }

    /** Only a base backup of the current timeline is restored, and only on a member that is no longer a synchronous standby. */
    static void loseDataDirectory(LifecycleRun lifecycle) {
        Backups.takeBackup(lifecycle);
        Host primary = lifecycle.cluster().primary();
        Host standby = lifecycle.randomElement(lifecycle.cluster().standbys());
        String data = standby.query("SHOW data_directory");
        standby.runRecorded("systemctl stop regent && rm -r %s", data);
        WaitFor.until(
                standby + " to stop being a synchronous standby",
                WaitFor.WAIT_LIMIT,
                () -> !primary.query("SHOW synchronous_standby_names").contains(standby.toString()));
        startAndAwaitLogLine(standby, "Restoring base backup");
    }

    private static void startAndAwaitLogLine(Host host, String line) {
        host.runRecorded("systemctl start %s", host.service());
        awaitLogLine(host, line);
    }

    /** Waits for a line of the agent that runs now. */
    static void awaitLogLine(Host host, String line) {
        WaitFor.until(
                "'%s' in the agent log of %s".formatted(line, host),
                WaitFor.WAIT_LIMIT,
                () -> host.run("journalctl _SYSTEMD_INVOCATION_ID=$(systemctl show %s -P InvocationID)"
                                .formatted(host.service()))
                        .output()
                        .contains(line));
    }
}
