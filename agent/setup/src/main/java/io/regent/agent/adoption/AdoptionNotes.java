package io.regent.agent.adoption;

import io.regent.postgres.SlotSync;
import io.regent.postgres.sql.ServerDescription;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What the operator must know about an adoption. */
record AdoptionNotes(ServerInventory server, AdoptedSettings settings) {

    private static final int FIRST_VERSION_RELOADING_RESTORE_COMMAND = 14;

    /** The notes about settings that change immediately, and about kept settings that affect the cluster later. */
    List<String> notes() {
        var notes = new ArrayList<String>();
        settings.parametersBelowMinimum().stream()
                .filter(name -> name.startsWith("wal_keep_"))
                .forEach(name -> notes.add(
                        "%s changes from %s to 128MB of WAL, which standbys and pg_rewind need after a failover."
                                .formatted(name, server.value(name))));
        notes.add(certificateNote());
        server.archiveMode().note().ifPresent(notes::add);
        notes.add(
                settings.hasSynchronousStandbys()
                        ? "synchronous_standby_names stays, so synchronous_mode is off: a failover can lose commits, and the new primary's commits wait until your synchronous standbys connect to it."
                        : "Commits will wait for one standby once a member has joined (quorum commit). A session is terminated if its commit waits for longer than 10 s + 2 * ttl (regent.commit_wait_timeout).");
        if (!settings.hasSynchronousStandbys()
                && !server.description().parameters().containsKey("restart_after_crash")) {
            notes.add("restart_after_crash changes to off: the agent restarts PostgreSQL after a backend has crashed.");
        }
        notes.addAll(slotNotes());
        addNoteIfAny(
                notes,
                "These do nothing on a primary, but would act on every standby, so they are disabled: %s. If the standbys need one, set it with regentctl edit-config.",
                server.recovery().disablingValues().keySet());
        addNoteIfAny(
                notes,
                "The agent sets the replication source and the recovery target, so these no longer count: %s.",
                server.recovery().replacedByAgent());
        addNoteIfAny(
                notes,
                "These do nothing on a primary, and will act on every standby: %s.",
                server.recovery().inheritedByStandbys());
        addNoteIfAny(
                notes,
                "These may hold secrets, so they go to postgresql.auto.conf instead of the DCS: %s. From now on, change them with ALTER SYSTEM on each member.",
                settings.secretParameters().keySet());
        addNoteIfAny(
                notes,
                "ALTER SYSTEM has set %s. That overrides regentctl edit-config until you reset it on the primary.",
                server.alterSystemParameters());
        if (!settings.isReachable()) {
            notes.add("Your pg_hba.conf rules stay, and may admit no client from the network. "
                    + (settings.hbaHasSecret()
                            ? "Add rules for your applications to that file."
                            : "Add rules for your applications to postgresql.pg_hba with regentctl edit-config."));
        }
        if (settings.hbaHasSecret()) {
            notes.add(
                    "pg_hba.conf holds a secret, so it is not stored in the DCS. Standbys get a copy of today's file; edit it on each member.");
        }
        addNoteIfAny(
                notes,
                "These symbolic links become files that the agent writes: %s. Their targets stay as they are; keep your configuration management from restoring the links.",
                Stream.of("config_file", "hba_file", "ident_file")
                        .map(server::file)
                        .filter(Files::isSymbolicLink)
                        .map(Path::toString)
                        .toList());
        if (settings.cloneWouldReferToThisHost()) {
            notes.add(
                    "postgresql.conf names paths that other hosts may lack. Its settings move to the DCS, and its includes are no longer read.");
        }
        addNoteIfAny(
                notes,
                "Hosts that join need the programs and libraries in %s.",
                configured(
                        "archive_command", "archive_library", "shared_preload_libraries", "session_preload_libraries"));
        addNoteIfAny(
                notes,
                "Hosts that join need the files in %s, or they refuse client certificates.",
                configured("ssl_ca_file", "ssl_crl_file", "ssl_crl_dir"));
        return notes;
    }

    private String certificateNote() {
        if (!settings.keepsCertificate()) {
            return server.isOn("ssl")
                    ? "A certificate from the cluster's CA replaces Debian's snakeoil certificate, so that sslmode=verify-full works on every member. A client that has the snakeoil certificate as its root certificate needs the cluster's CA instead."
                    : "ssl changes to on, with a certificate from the cluster's CA. Clients may still connect without TLS.";
        }
        return "The server keeps its certificate, and members connect with sslmode=require. "
                + (server.hasPlaceholderCertificate()
                        ? "Standbys get certificates from the cluster's CA."
                        : "Give each host its ssl_cert_file and ssl_key_file before it joins, or clients that verify the certificate refuse that host.");
    }

    private List<String> slotNotes() {
        var notes = new ArrayList<String>();
        addNoteIfAny(notes, "These physical slots become permanent slots: %s.", slots(slot -> !slot.isLogical()));
        notes.add(
                "Add any new physical slot to 'slots' with regentctl edit-config, or it exists only on the member where you created it.");
        addNoteIfAny(
                notes,
                "These logical slots are kept on the standbys until their owners drop them, and so is every new one: %s.",
                slots(ServerDescription.Slot::isLogical));
        if (hasLogicalSlots() && hasFailoverSlots()) {
            notes.add(
                    "The consumer of a logical slot without the failover flag is disconnected once, so that the agent can set that flag. pg_recvlogical is not: restart it yourself.");
        }
        addNoteIfAny(notes, "For the logical slots, the agent sets %s.", parametersForSlots());
        return notes;
    }

    private List<String> parametersForSlots() {
        if (!hasLogicalSlots()) {
            return List.of();
        }
        return hasFailoverSlots()
                ? List.of("hot_standby_feedback", "sync_replication_slots", "synchronized_standby_slots")
                : List.of("hot_standby_feedback");
    }

    /** The parameters whose change {@link #notes} or {@link #pendingRestart} announces. */
    Set<String> changedParameters(String scope) {
        var names = new TreeSet<>(changesAtRestart(scope).keySet());
        names.addAll(settings.parametersBelowMinimum());
        names.addAll(server.recovery().disablingValues().keySet());
        names.addAll(server.recovery().replacedByAgent());
        names.addAll(server.archiveMode().parameters().keySet());
        if (!settings.keepsCertificate()) {
            names.addAll(List.of("ssl", "ssl_cert_file", "ssl_key_file"));
        }
        if (!settings.hasSynchronousStandbys()) {
            names.add("synchronous_standby_names");
        }
        names.add("restart_after_crash");
        names.addAll(parametersForSlots());
        return names;
    }

    /** Each parameter that is pending restart, with what does not work until then. */
    List<String> pendingRestart(String scope) {
        Map<String, String> pending = changesAtRestart(scope);
        server.pendingRestart().forEach(name -> pending.putIfAbsent(name, "was pending before the adoption"));
        return pending.entrySet().stream()
                .map(entry -> entry.getKey() + ": " + entry.getValue())
                .toList();
    }

    boolean needsRestartBeforeJoin() {
        return !settings.isReachable()
                || settings.parametersBelowMinimum().stream().anyMatch(name -> !name.startsWith("wal_keep_"));
    }

    private Map<String, String> changesAtRestart(String scope) {
        var pending = new TreeMap<String, String>();
        if (server.description().majorVersion() < FIRST_VERSION_RELOADING_RESTORE_COMMAND
                && server.recovery().disablingValues().containsKey("restore_command")) {
            pending.put("restore_command", "becomes empty; this has no effect on a primary");
        }
        settings.parametersBelowMinimum().stream()
                .filter(name -> !name.startsWith("wal_keep_"))
                .forEach(name -> pending.put(
                        name,
                        "%s is too low for a cluster; restart before another host joins"
                                .formatted(server.value(name))));
        if (!settings.isReachable()) {
            pending.put(
                    "listen_addresses",
                    "becomes '%s'; until then no standby can join"
                            .formatted(String.join(",", settings.listenAddresses())));
        } else if (!server.value("listen_addresses").equals(String.join(",", settings.listenAddresses()))) {
            pending.put(
                    "listen_addresses",
                    server.pendingRestart().contains("listen_addresses")
                            ? "becomes '%s'".formatted(String.join(",", settings.listenAddresses()))
                            : "only its spelling changes; this can wait");
        }
        if (!settings.canRewind()) {
            pending.put(
                    "wal_log_hints",
                    "becomes on; until then pg_rewind cannot rejoin this server after a failover, and it needs regentctl reinit");
        }
        if (server.archiveMode().isTurnedOn()) {
            pending.put(
                    "archive_mode",
                    "becomes on, with an archive_command that stores nothing yet; until then regentctl backup setup needs a restart");
        }
        if (!server.isOn("hot_standby")) {
            pending.put("hot_standby", "becomes on; this has no effect on a primary");
        }
        if (!server.value("cluster_name").equals(scope)) {
            pending.put("cluster_name", "becomes '%s', as shown in process titles; this can wait".formatted(scope));
        }
        return pending;
    }

    private boolean hasLogicalSlots() {
        return server.description().slots().stream().anyMatch(ServerDescription.Slot::isLogical);
    }

    private boolean hasFailoverSlots() {
        return server.description().majorVersion() >= SlotSync.MIN_VERSION;
    }

    private List<String> slots(Predicate<ServerDescription.Slot> kind) {
        return server.description().slots().stream()
                .filter(kind)
                .map(ServerDescription.Slot::name)
                .toList();
    }

    private List<String> configured(String... parameters) {
        return Stream.of(parameters)
                .filter(name -> !server.description()
                        .parameters()
                        .getOrDefault(name, "")
                        .isEmpty())
                .toList();
    }

    private static void addNoteIfAny(List<String> notes, String format, Collection<String> names) {
        if (!names.isEmpty()) {
            notes.add(format.formatted(String.join(", ", names)));
        }
    }
}
