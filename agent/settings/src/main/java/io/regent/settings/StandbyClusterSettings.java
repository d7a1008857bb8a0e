package io.regent.settings;

import io.regent.dcs.DynamicConfig;
import io.regent.dcs.HostPort;
import io.regent.dcs.WriteHold;
import java.util.List;
import java.util.Optional;

/**
 * The cluster that this one replicates.
 *
 * @param hosts where its primary may be, in the order given; empty when the log comes from the archive only
 * @param primarySlotName the replication slot to use there; none is used unless it is named, because nobody creates one
 * @param createReplicaMethods how the standby leader is built, in this order
 * @param restoreCommand on all members
 * @param archiveCleanupCommand on all members
 * @param recoveryMinApplyDelay of the standby leader, as PostgreSQL reads it: a number without a unit is in milliseconds
 */
public record StandbyClusterSettings(
        List<HostPort> hosts,
        Optional<String> primarySlotName,
        List<String> createReplicaMethods,
        Optional<String> restoreCommand,
        Optional<String> archiveCleanupCommand,
        Optional<String> recoveryMinApplyDelay) {

    public StandbyClusterSettings {
        hosts = List.copyOf(hosts);
        createReplicaMethods = List.copyOf(createReplicaMethods);
    }

    /** The section as a document of the store has it; empty when there is none, or it cannot be used. */
    public static Optional<StandbyClusterSettings> in(DynamicConfig config) {
        var problems = new Problems();
        Optional<StandbyClusterSettings> found = from(new Section("", config.document(), problems));
        return problems.faults().isEmpty() ? found : Optional.empty();
    }

    /** Empty unless at least one of host, port and restore_command is given, and when the section encodes a write hold. */
    static Optional<StandbyClusterSettings> from(Section document) {
        Section section = document.section("standby_cluster");
        var settings = new StandbyClusterSettings(
                HostPort.ofLists(
                        section.text("host"),
                        section.text("port"),
                        (port, allowed) -> section.problems().notAllowed(section.at("port"), port, allowed)),
                section.text("primary_slot_name"),
                section.lines("create_replica_methods")
                        .or(() -> section.lines("create_replica_method"))
                        .orElse(List.of()),
                section.text("restore_command"),
                section.text("archive_cleanup_command"),
                section.text("recovery_min_apply_delay"));
        section.reportUnknown();
        boolean noUpstream = settings.hosts.isEmpty() && settings.restoreCommand.isEmpty();
        return noUpstream || WriteHold.isOn(document.values()) ? Optional.empty() : Optional.of(settings);
    }
}
