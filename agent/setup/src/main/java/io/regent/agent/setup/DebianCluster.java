package io.regent.agent.setup;

import io.regent.postgres.directory.AtomicFile;
import io.regent.postgres.os.OsUser;
import io.regent.postgres.os.Privileges;
import io.regent.postgres.os.Writers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** A cluster of Debian's postgresql-common, which creates and starts an empty one on every host. Its data is never deleted. */
record DebianCluster(String version, String name, int port, boolean isRunning, String owner, Path dataDir) {

    /** 16384 is the first OID of objects that users create. */
    private static final String IS_UNUSED = """
            SELECT NOT pg_is_in_recovery() AND current_setting('listen_addresses') = 'localhost'
              AND current_setting('archive_mode') = 'off' AND NOT EXISTS (
              SELECT 1 FROM pg_database WHERE oid >= 16384
              UNION ALL SELECT 1 FROM pg_authid WHERE oid >= 16384 OR rolpassword IS NOT NULL
              UNION ALL SELECT 1 FROM pg_depend WHERE objid >= 16384
              UNION ALL SELECT 1 FROM pg_namespace WHERE oid >= 16384
              UNION ALL SELECT 1 FROM pg_largeobject_metadata
              UNION ALL SELECT 1 FROM pg_replication_slots
              UNION ALL SELECT 1 FROM pg_db_role_setting
              UNION ALL SELECT 1 FROM pg_file_settings WHERE sourcefile LIKE '%.auto.conf'
              UNION ALL SELECT 1 FROM pg_stat_activity WHERE client_port IS NOT NULL AND pid <> pg_backend_pid())
            """;

    private static final Pattern LISTED = Pattern.compile("(?m)^(\\S+) +(\\S+) +([0-9]+) +(\\S+) +(\\S+) +(\\S+)");

    /** The clusters on this port that are stopped, or that nobody has used yet. */
    static List<DebianCluster> idleOn(int port, HostLayout layout) {
        if (!layout.isSystemWide()) {
            return List.of();
        }
        return LISTED.matcher(HostCommand.ask("pg_lsclusters", "--no-header").orElse(""))
                .results()
                .map(row -> new DebianCluster(
                        row.group(1),
                        row.group(2),
                        Integer.parseInt(row.group(3)),
                        row.group(4).startsWith("online"),
                        row.group(5),
                        Path.of(row.group(6))))
                .filter(cluster -> cluster.port == port && (!cluster.isRunning || cluster.isUnused()))
                .toList();
    }

    /** Frees the port, also after a reboot. */
    void planRetirement(Plan plan) throws IOException {
        Path startConf = Path.of("/etc/postgresql", version, name, "start.conf");
        String before = Files.exists(startConf) ? Files.readString(startConf) : "auto\n";
        String after = before.replaceAll("(?m)^[ \\t]*auto\\b", "manual");
        if (!isRunning && after.equals(before)) {
            return;
        }
        String action = isRunning ? "Stop and disable Debian's unused" : "Disable Debian's stopped";
        plan.add(
                "%s cluster %s/%s on port %d; its files stay in %s".formatted(action, version, name, port, dataDir),
                undo -> {
                    if (isRunning) {
                        HostCommand.run("pg_ctlcluster", version, name, "stop");
                        undo.add(
                                "pg_ctlcluster %s %s start".formatted(version, name),
                                () -> HostCommand.run("pg_ctlcluster", version, name, "start"));
                    }
                    undo.add("set auto in " + startConf, () -> setStartMode(startConf, before));
                    setStartMode(startConf, after);
                });
    }

    /** A systemd generator reads the file; the reload fails harmlessly without systemd. */
    private static void setStartMode(Path startConf, String text) throws IOException {
        // Debian gives this directory to the cluster's owner. Where it is root's, no other user can have put a link
        // there.
        if (Privileges.asRoot(() -> Writers.of(startConf).user()).isEmpty()) {
            Privileges.asRoot(() -> Files.writeString(startConf, text));
        } else {
            AtomicFile.replace(startConf, text.getBytes(StandardCharsets.UTF_8));
        }
        var _ = HostCommand.ask("systemctl", "daemon-reload");
    }

    private boolean isUnused() {
        // The cluster's own configuration names the data directory, and with that its owner.
        return OsUser.find(owner)
                .filter(user -> user.uid() != 0)
                .flatMap(user -> HostCommand.ask(new AgentUser(user)
                        .command(
                                "env",
                                "HOME=" + user.home(),
                                "psql",
                                "--cluster",
                                version + "/" + name,
                                "-XAtw",
                                "-d",
                                "postgres",
                                "-c",
                                IS_UNUSED)))
                .equals(Optional.of("t"));
    }
}
