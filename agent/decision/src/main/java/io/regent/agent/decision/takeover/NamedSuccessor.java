package io.regent.agent.decision.takeover;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.members.KnownMembers;
import io.regent.agent.decision.sync.SyncEntitlement;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.view.View;
import io.regent.dcs.Cluster;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberRole;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.ShutdownCheckpoint;
import io.regent.postgres.wal.WalPosition;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;

/**
 * A leader that hands over writes into the store who has all of its log. That member can take over at once: there is no primary any more, and
 * nobody can have a longer log, so that it need not ask (decision 55).
 *
 * <p>What is written there holds until somebody else is about to lead, because whoever does removes the request before its server accepts writes.
 */
public final class NamedSuccessor {

    /** Longer than most promotions take. */
    public static final Duration TIME_TO_PROMOTE = Duration.ofSeconds(1);

    /** What a standby that runs gives of it: it takes little from the new leader, and may follow it before it is promoted. */
    public static final Duration HEAD_START = Duration.ofMillis(300);

    private NamedSuccessor() {}

    /**
     * Empty when the successor is named already, when nobody in this cluster will accept writes, and when an operator forces the lead upon a
     * member, because that request says more than who is next.
     */
    static Optional<Decision> name(View view, MemberName successor, ShutdownCheckpoint shutDownAt) {
        var end = new WalPosition(shutDownAt.timeline(), shutDownAt.end());
        boolean settled = view.failover()
                .filter(request -> !request.isSwitchover()
                        || request.endOfLog().filter(end::equals).isPresent())
                .isPresent();
        return settled || !view.wantsPrimary()
                ? Decisions.nothing()
                : Decisions.does(
                        new Action.NameSuccessor(new FailoverRequest(
                                Optional.of(view.me()), Optional.of(successor), Optional.empty(), Optional.of(end))),
                        Rule.NAME_SUCCESSOR);
    }

    /**
     * The leader could not let go, and its server is to accept writes again: from then on nobody has all of its log, and only the request is
     * left. Empty when nobody is named.
     */
    static Optional<Decision> withdraw(View view) {
        return view.failover()
                .filter(request -> request.endOfLog().isPresent())
                .map(request -> new FailoverRequest(request.leader(), request.candidate(), request.scheduledAt()))
                .flatMap(request -> view.answers().refusal().isPresent()
                        ? kept(view)
                        : Decisions.does(new Action.NameSuccessor(request), Rule.WITHDRAW_SUCCESSOR));
    }

    /** The store would not forget the request. That is in nobody's way, unless it says who has all of a log that is about to go on. */
    public static Optional<Decision> kept(View view) {
        return view.failover().flatMap(FailoverRequest::endOfLog).isPresent()
                ? Decisions.waits(Rule.SUCCESSOR_KEPT)
                : Decisions.nothing();
    }

    /** Whom this standby has to ask before it takes the vacant lease: nobody, when the last leader has named it. */
    public static SortedSet<MemberName> toAsk(View view, ServerFacts facts) {
        return isNamed(view, facts) ? Collections.emptySortedSet() : KnownMembers.others(view);
    }

    /** Whether the last leader has named this standby, and its word is enough: in quorum mode the others' positions count. */
    public static boolean isNamed(View view, ServerFacts facts) {
        return view.failover()
                        .filter(request ->
                                request.candidate().filter(view.me()::equals).isPresent())
                        .filter(request ->
                                request.leader().isPresent() && request.leader().equals(lastLeader(view)))
                        .flatMap(FailoverRequest::endOfLog)
                        .filter(end -> end.timeline().equals(facts.timeline()) && end.compareTo(facts.position()) <= 0)
                        .isPresent()
                && !SyncEntitlement.needsVotes(view);
    }

    /**
     * A new leader is about to be promoted: nothing can be had from it before, and on its machine, or in its server, nobody should be in the way.
     * With synchronous replication its first commit waits for a standby. Empty when there is nothing to wait for.
     */
    public static Optional<Decision> awaitPromotion(View view, Duration atMost) {
        boolean promoted = view.cluster()
                .leaderMember()
                .flatMap(Member::role)
                .filter(MemberRole::leads)
                .isPresent();
        Optional<Long> since = view.leaderChanged()
                ? Optional.of(view.now())
                : view.memory().leadership().promotionAwaitedSince();
        return since.map(begun -> atMost.minusNanos(view.now() - begun))
                .filter(left -> left.isPositive() && !promoted && view.wantsPrimary() && !Synchronous.commitsWait(view))
                .flatMap(left -> standBack(view, left, Rule.AWAIT_PROMOTION));
    }

    /** How long the last leader leaves its successor the processors and the store, before it brings its own server back. */
    static Duration rest(View view) {
        return view.stopping() || !view.wantsPrimary() || Synchronous.commitsWait(view)
                ? Duration.ZERO
                : TIME_TO_PROMOTE;
    }

    /** Where the new leader's first commit waits for a standby, that has to hear of it at once. */
    public static Optional<Decision> standBack(View view, Duration atMost, Rule rule) {
        return Synchronous.commitsWait(view)
                ? Decisions.looksAgain(atMost, rule)
                : Decisions.does(new Action.StandBack(atMost), rule);
    }

    private static Optional<MemberName> lastLeader(View view) {
        return view.memory().leadership().lastLed().flatMap(Cluster::leader);
    }
}
