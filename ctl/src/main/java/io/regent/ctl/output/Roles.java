package io.regent.ctl.output;

import io.regent.cluster.finding.MemberFindings;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterModes;
import io.regent.dcs.Member;
import io.regent.dcs.SynchronousMode;

/** The words for what members are to the cluster. */
public record Roles(Cluster cluster) {

    /** The word in the column Role. */
    public String of(Member member) {
        if (cluster.isLedBy(member.name())) {
            return isStandbyCluster() ? "Standby Leader" : "Leader";
        }
        if (mayLeadUnseen(member)) {
            return "Unknown";
        }
        boolean isPromised = cluster.sync().stream()
                .flatMap(sync -> sync.value().standbys().stream())
                .anyMatch(standby ->
                        standby.value().equalsIgnoreCase(member.name().value()));
        return isPromised && isSynchronous() ? (isQuorum() ? "Quorum Standby" : "Sync Standby") : "Replica";
    }

    /** Whether neither the DCS nor this member has responded, and no other member leads. */
    boolean mayLeadUnseen(Member member) {
        return cluster.leader().isEmpty()
                && member.state().filter(MemberFindings.SILENT::equals).isPresent();
    }

    /** Whether the cluster as a whole follows another one. */
    public boolean isStandbyCluster() {
        return ClusterModes.of(cluster).standbyCluster();
    }

    /** Whether commits wait for standbys that the store names. */
    public boolean isSynchronous() {
        return ClusterModes.of(cluster).synchronous() != SynchronousMode.OFF;
    }

    /** Whether the operator has paused the management of the cluster. */
    public boolean isPaused() {
        return ClusterModes.of(cluster).paused();
    }

    private boolean isQuorum() {
        return ClusterModes.of(cluster).synchronous() == SynchronousMode.QUORUM;
    }
}
