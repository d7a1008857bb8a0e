package io.regent.ctl.command;

import io.regent.cluster.FailoverPolicy;
import io.regent.cluster.Successors;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterModes;
import io.regent.dcs.DataMembers;
import io.regent.dcs.DcsHost;
import io.regent.dcs.DivergedCommits;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.HostPort;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.RemovedMembers;
import io.regent.dcs.raft.RaftStatus;
import io.regent.dcs.raft.voters.Participant;
import io.regent.operation.model.Exclusion;
import io.regent.pki.PkiState;
import io.regent.pki.Revocation;
import io.regent.postgres.SlotName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The effects that removing a member or witness would have, computed from one DCS read.
 *
 * @param raftStatus the status of the embedded DCS; empty with an external DCS
 */
record RemovalEffects(
        Cluster cluster, Optional<RaftStatus> raftStatus, List<Participant> participants, MemberName member) {

    /**
     * Why the member can be neither removed nor replaced now, even with {@code --force}.
     *
     * @param arguments the command-line arguments that select the cluster, for suggested commands
     */
    Optional<String> refusalReason(String arguments) {
        if (!hasPostgres() && raftAddress().isEmpty() && !Revocation.isEnrolled(cluster, member.value())) {
            return Optional.of("no member or witness has this name; there are " + String.join(", ", names()));
        }
        if (cluster.leaderMember().isEmpty()) {
            return Optional.of(
                    "the cluster has no leader, and may need this member's data. See why: regentctl explain");
        }
        if (ClusterModes.of(cluster).paused()) {
            return Optional.of(
                    "the cluster is paused, so no agent stops PostgreSQL or drops a slot. Run regentctl resume first");
        }
        if (cluster.member(member).filter(known -> !known.isRegent()).isPresent()) {
            return Optional.of(
                    "it runs Patroni. Stop it, wait until it has left regentctl list, and run this command again");
        }
        return Exclusion.obstacleToRemoval(arguments, cluster);
    }

    /** Why the member cannot be drained, which its removal requires; empty if it can. */
    Optional<String> drainRefusalReason() {
        return needsDrain() ? new DrainEffects(cluster, member).refusalReason() : Optional.empty();
    }

    boolean needsDrain() {
        return cluster.isLedBy(member)
                || cluster.member(member).filter(Member::isRunning).isPresent();
    }

    /** Present if the member has commits that are nowhere else, so that its disk must not be discarded unread. */
    Optional<String> onlyCopyWarning() {
        return cluster.member(member)
                .flatMap(known -> known.data().divergedCommits())
                .filter(DivergedCommits::kept)
                .map(commits -> "%s has %s that the primary lacks. Its data directory stays, and is their only copy%s"
                        .formatted(
                                member,
                                commits.transactions(),
                                commits.readCommand()
                                        .map(command -> ". To read them, run there: " + command)
                                        .orElse("")));
    }

    List<String> warnings(Optional<MemberName> candidate) {
        var warnings = new ArrayList<String>();
        if (cluster.isLedBy(member)) {
            warnings.add("%s is the leader, so the removal begins with a switchover".formatted(member));
            warnings.addAll(Successors.warnings(
                    cluster, new FailoverRequest(Optional.of(member), candidate, Optional.empty())));
        }
        if (hasPostgres() && new DrainEffects(cluster, member).leavesNoSuccessor()) {
            warnings.add(
                    "No standby will be eligible for promotion: the cluster will not survive the loss of its primary");
        }
        List<MemberName> dataMembers = DataMembers.in(cluster);
        if (FailoverPolicy.of(cluster).strictByDefault() && dataMembers.size() == 3 && dataMembers.contains(member)) {
            warnings.add("Two data members will be left, so the primary will commit alone while its standby is down");
        }
        if (raftAddress().isPresent()
                && raftHosts().filter(host -> !isNamed(host.placement().host())).count() < 3) {
            warnings.add(
                    "Fewer than three hosts of the embedded DCS will be up, so automatic failover will be impossible. To avoid that, use regentctl member replace");
        }
        if (raftAddress().isEmpty()
                && raftStatus
                        .flatMap(RaftStatus::quorum)
                        .filter(quorum -> !quorum.missing().isEmpty())
                        .isPresent()) {
            warnings.add(
                    "If %s is a missing voter, also run regentctl raft remove with its address: without raft.auto_voters, only a running voter is known by name"
                            .formatted(member));
        }
        cluster.members().stream()
                .filter(other -> other.tags().replicatefrom().equals(Optional.of(member)))
                .forEach(other -> warnings.add("%s replicates from %s, and will replicate from the leader instead"
                        .formatted(other.name(), member)));
        return warnings;
    }

    /**
     * Whether this is a member with PostgreSQL, and not a witness. For a member that was lost long ago, the DCS has
     * neither a key nor a slot, so only its certificate or the list of data members can show this.
     */
    boolean hasPostgres() {
        return !isGone(cluster, member)
                || RemovedMembers.in(cluster).names().contains(member)
                || cluster.status().dataMembers().contains(member)
                || PkiState.in(cluster)
                        .flatMap(state -> state.host(member.value()))
                        .filter(host -> !host.applicant().witness())
                        .isPresent();
    }

    boolean isUp() {
        return cluster.member(member).filter(Member::isRunning).isPresent()
                || (!hasPostgres()
                        && raftHosts().anyMatch(host -> isNamed(host.placement().host())));
    }

    /** The member's address in the embedded DCS, while it has a vote or could get one. */
    Optional<HostPort> raftAddress() {
        return participants.stream()
                .filter(participant -> isNamed(participant.host()) && !participant.isRemoved())
                .map(Participant::address)
                .findFirst()
                .or(() -> raftStatus.stream()
                        .flatMap(status -> status.voters().stream())
                        .filter(voter -> isNamed(voter.placement().host()))
                        .map(RaftStatus.Member::address)
                        .findFirst());
    }

    /** Whether a new member streams or, for a witness, any new host has joined the embedded DCS. */
    boolean hasReplacementSince(RemovalEffects before) {
        return names().stream()
                .filter(name -> !before.names().contains(name) && isGone(before.cluster(), new MemberName(name)))
                .anyMatch(name -> !hasPostgres()
                        || cluster.member(new MemberName(name))
                                .filter(Member::isStreaming)
                                .isPresent());
    }

    /** Whether the member has neither a key nor a retained replication slot. */
    static boolean isGone(Cluster cluster, MemberName member) {
        return cluster.member(member).isEmpty()
                && !cluster.status().retainSlots().contains(SlotName.of(member.value()));
    }

    private SortedSet<String> names() {
        var names = new TreeSet<String>();
        cluster.members().forEach(known -> names.add(known.name().value()));
        raftHosts().forEach(host -> host.placement().host().name().ifPresent(names::add));
        participants.stream()
                .filter(participant -> !participant.isRemoved())
                .forEach(participant -> participant.host().name().ifPresent(names::add));
        return names;
    }

    private Stream<RaftStatus.Member> raftHosts() {
        return raftStatus.stream()
                .flatMap(status -> status.members().stream())
                .filter(RaftStatus.Member::isReachable)
                .filter(host -> participants.stream()
                        .noneMatch(participant ->
                                participant.isRemoved() && participant.address().equals(host.address())));
    }

    private boolean isNamed(DcsHost host) {
        return host.name().filter(member.value()::equals).isPresent();
    }
}
