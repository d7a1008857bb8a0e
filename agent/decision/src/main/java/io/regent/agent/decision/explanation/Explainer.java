package io.regent.agent.decision.explanation;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.data.Rejoin;
import io.regent.agent.decision.leaderchange.EarlyLeaseRelease;
import io.regent.agent.decision.leaderchange.FailoverCheck;
import io.regent.agent.decision.members.FollowTarget;
import io.regent.agent.decision.race.Candidacy;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.Lease;
import io.regent.agent.view.PeerAnswer;
import io.regent.agent.view.Peers;
import io.regent.agent.view.Settings;
import io.regent.agent.view.View;
import io.regent.cluster.PromotionObstacle;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.MemberName;
import io.regent.postgres.Divergence;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.ShutdownCheckpoint;
import io.regent.postgres.wal.Lsn;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Explains a decision: which members were considered, and which checks each of them failed. It evaluates the same conditions as the decision table,
 * but reports all that fail, whereas the table stops at the first. It is a pure function, and accepts every view.
 */
public final class Explainer {

    private Explainer() {}

    /** The explanation of a decision that was made on this view. */
    public static Explanation explain(View view, Decision decision) {
        return new Explanation(ViewSummary.facts(view), ViewSummary.figures(view), findings(view, decision));
    }

    private static List<MemberFinding> findings(View view, Decision decision) {
        Optional<ServerFacts> standby = view.factsAs(Role.STANDBY);
        if (view.lease() instanceof Lease.Vacant && standby.isPresent()) {
            return race(view, standby.orElseThrow(), decision).toList();
        }
        Stream<Rule> localExclusions = standby.isPresent() ? Candidacy.exclusions(view) : Stream.empty();
        return Stream.of(
                        primary(view, decision),
                        localExclusions
                                .filter(rule -> rule != Rule.NO_LEADER_PAUSED)
                                .map(rule -> refused(view, rule)),
                        successors(view, decision),
                        rejoin(view))
                .flatMap(findings -> findings)
                .toList();
    }

    /** The findings while the lease is vacant: whether this standby may acquire it, and how much WAL the peers have. */
    private static Stream<MemberFinding> race(View view, ServerFacts facts, Decision decision) {
        Optional<FailoverRequest> request = view.dueFailoverRequest();
        List<MemberFinding> checks = Stream.of(
                        Candidacy.exclusions(view).map(rule -> refused(view, rule)),
                        request.isPresent()
                                ? Stream.<MemberFinding>empty()
                                : Candidacy.automaticFailoverExclusions(view, facts)
                                        .map(rule -> refused(view, rule)),
                        betterCandidates(view, facts, request.flatMap(FailoverRequest::leader)))
                .flatMap(findings -> findings)
                .toList();
        boolean explained = checks.stream()
                .anyMatch(memberFinding ->
                        memberFinding.rule().filter(decision.rule()::equals).isPresent());
        boolean waitsForAnotherReason = decision.action() instanceof Action.Command && !explained;
        List<MemberFinding> localFindings = Stream.concat(
                        waitsForAnotherReason ? Stream.of(refused(view, decision.rule())) : Stream.empty(),
                        checks.stream())
                .toList();
        Lsn lsn = facts.position().lsn();
        var fit = MemberFinding.fit(view.me(), RuleDetails.describeWal(view, lsn, Optional.of(facts.timeline())));
        return Stream.concat(
                localFindings.isEmpty() ? Stream.of(fit) : localFindings.stream(),
                peers(
                        view,
                        peer -> Stream.concat(
                                peer.promotionObstacle().stream(),
                                peer.accepting() ? Stream.of(new PromotionObstacle.Accepting()) : Stream.empty())));
    }

    /** The finding for a primary that may not acquire the vacant lease. */
    private static Stream<MemberFinding> primary(View view, Decision decision) {
        boolean refused = view.lease() instanceof Lease.Vacant
                && view.isPrimary()
                && !(decision.action() instanceof Action.Question);
        return refused ? Stream.of(refused(view, decision.rule())) : Stream.empty();
    }

    /** A finding for each peer that keeps this member from acquiring the lease. */
    private static Stream<MemberFinding> betterCandidates(
            View view, ServerFacts facts, Optional<MemberName> demotedLeader) {
        if (!(view.peers() instanceof Peers.Asked peers)) {
            return Stream.empty();
        }
        if (peers.hasPrimary()) {
            return Stream.of(refused(view, Rule.PRIMARY_ALIVE));
        }
        return peers.answers().keySet().stream()
                .flatMap(member -> Candidacy.whyPeerIsBetter(view, facts, peers, member, demotedLeader).stream()
                        .map(rule -> MemberFinding.refused(
                                view.me(), rule, RuleDetails.whyPreferred(view, facts, peers, member, rule))));
    }

    private static MemberFinding refused(View view, Rule rule) {
        String details = RuleDetails.of(view, rule);
        String sentence = DecisionMessage.fillPlaceholders(view, rule);
        return MemberFinding.refused(view.me(), rule, details.isEmpty() ? sentence : sentence + ": " + details);
    }

    /** The findings for the queried peers: whether each could succeed this member as the leader. */
    private static Stream<MemberFinding> successors(View view, Decision decision) {
        Optional<ShutdownCheckpoint> end = RuleDetails.shutdownCheckpoint(view);
        boolean releasingToSuccessor = switch (decision.rule()) {
            case RELEASE_DURING_DEMOTION, DEMOTING_ON_REQUEST, BECOMING_STANDBY_CLUSTER, STOPPING -> end.isPresent();
            default -> false;
        };
        return releasingToSuccessor
                ? peers(view, peer -> EarlyLeaseRelease.obstacles(view, peer, end.orElseThrow()))
                : peers(view, peer -> FailoverCheck.obstacles(view, peer));
    }

    private static Stream<MemberFinding> peers(
            View view, Function<PeerAnswer.Reached, Stream<PromotionObstacle>> obstacles) {
        return view.peers() instanceof Peers.Asked peers
                ? peers.answers().entrySet().stream()
                        .flatMap(entry -> peer(view, entry.getKey(), entry.getValue(), obstacles))
                : Stream.empty();
    }

    private static Stream<MemberFinding> peer(
            View view,
            MemberName member,
            PeerAnswer answer,
            Function<PeerAnswer.Reached, Stream<PromotionObstacle>> obstacles) {
        return switch (answer) {
            case PeerAnswer.Unreached(String cause, boolean _) ->
                Stream.of(MemberFinding.unknown(member, "unreachable: " + cause));
            case PeerAnswer.Reached reached -> {
                List<PromotionObstacle> found = obstacles.apply(reached).toList();
                String holds = RuleDetails.describeWal(view, reached.position(), reached.timeline());
                yield found.isEmpty()
                        ? Stream.of(MemberFinding.fit(member, holds))
                        : found.stream()
                                .map(raceObstacle ->
                                        MemberFinding.refused(member, raceObstacle.describe() + "; " + holds));
            }
        };
    }

    /** The reasons why a diverged member is not rewound or reinitialized. */
    private static Stream<MemberFinding> rejoin(View view) {
        Optional<DataSource> historySource = FollowTarget.historySource(view);
        boolean diverged =
                view.divergence().orElse(null) instanceof Divergence.Diverged || Rejoin.divergedWithinTimeline(view);
        if (historySource.isEmpty() || !diverged) {
            return Stream.empty();
        }
        Settings settings = view.settings();
        return Stream.of(
                        unless(settings.rewindAllowed(), "pg_rewind is not used: use_pg_rewind is off"),
                        unless(
                                !Rejoin.rewindFailed(view) || Rejoin.shouldRewind(view),
                                Rejoin.divergedWithinTimeline(view)
                                        ? "pg_rewind cannot help: it does not detect divergence within one timeline ID"
                                        : "pg_rewind is not retried: "
                                                + view.rewindFailure().orElse("it succeeded but changed nothing")),
                        unless(
                                Rejoin.isSourceReady(view, historySource.orElseThrow()),
                                "pg_rewind waits for %s to run and to write its checkpoint after the promotion"
                                        .formatted(historySource.orElseThrow().displayName())),
                        unless(
                                Rejoin.mayRemoveData(view),
                                view.isStandbyCluster()
                                        ? "not reinitialized automatically: a standby cluster never removes a data directory"
                                        : "not reinitialized automatically: remove_data_directory_on_diverged_timelines is off"
                                                + " (remove_data_directory_on_rewind_failure is %s)"
                                                        .formatted(
                                                                settings.removeDataAfterFailedRewind() ? "on" : "off")))
                .flatMap(Optional::stream)
                .map(text -> MemberFinding.refused(view.me(), text));
    }

    private static Optional<String> unless(boolean holds, String text) {
        return holds ? Optional.empty() : Optional.of(text);
    }
}
