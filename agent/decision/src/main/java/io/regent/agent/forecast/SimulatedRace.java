package io.regent.agent.forecast;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.explanation.DecisionMessage;
import io.regent.agent.decision.leaderchange.WatchdogArming;
import io.regent.agent.decision.table.Decider;
import io.regent.agent.trace.DecisionStep;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.Lease;
import io.regent.agent.view.PeerAnswer;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.dcs.Cluster;
import io.regent.dcs.MemberName;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ReplayProgress;
import io.regent.postgres.wal.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Simulates the leader race of the remaining members on virtual time, beginning when the lease expires. */
final class SimulatedRace {

    /**
     * The virtual time after which the simulation gives up. It is longer than any wait that an operator would
     * configure.
     */
    private static final Duration HORIZON = Duration.ofDays(1);

    private static final Duration TICK = Duration.ofSeconds(1);

    private final SortedMap<MemberName, View> views = new TreeMap<>();
    private final SortedMap<MemberName, DecisionStep> last = new TreeMap<>();
    private Duration elapsed = Duration.ZERO;

    SimulatedRace(Cluster before, List<View> survivors, Map<MemberName, Lsn> lsns) {
        var vacant = new Cluster(
                before.initialization(),
                before.config(),
                Optional.empty(),
                survivors.stream()
                        .flatMap(view -> before.member(view.me()).stream())
                        .toList(),
                before.status(),
                before.failover(),
                before.sync(),
                before.history(),
                before.failsafe(),
                before.others(),
                before.revision());
        for (View view : survivors) {
            View atExpiry = MemberViews.next(
                    disconnectedAt(view, lsns.getOrDefault(view.me(), Lsn.NONE)),
                    new Decision(new Action.Wait(), Rule.FOLLOW),
                    view.settings().ttl());
            views.put(view.me(), atExpiry.with(vacant).with(new Lease.Vacant()));
        }
    }

    /** Returns the members that are the first to ask for the lease; the DCS would grant it to any one of them. */
    List<View> run() {
        while (elapsed.compareTo(HORIZON) < 0) {
            views.forEach((member, view) -> last.put(member, cycle(view)));
            List<View> winners = last.values().stream()
                    .filter(step -> step.decision().action() instanceof Action.AcquireLease)
                    .map(DecisionStep::view)
                    .toList();
            if (!winners.isEmpty()) {
                return winners;
            }
            Duration tick = TICK.plusSeconds(elapsed.toSeconds() / 60);
            last.forEach(
                    (member, step) -> views.put(member, MemberViews.next(afterCommand(step), step.decision(), tick)));
            elapsed = elapsed.plus(tick);
        }
        return List.of();
    }

    Duration elapsed() {
        return elapsed;
    }

    Lsn lsnOf(MemberName member) {
        return Optional.ofNullable(views.get(member))
                .flatMap(View::facts)
                .map(facts -> facts.position().lsn())
                .orElse(Lsn.NONE);
    }

    /** The log message of each member's last decision. */
    SortedMap<MemberName, String> reasons() {
        var reasons = new TreeMap<MemberName, String>();
        last.forEach((member, step) -> reasons.put(member, DecisionMessage.of(step.view(), step.decision())));
        return reasons;
    }

    private DecisionStep cycle(View view) {
        Decision decision = Decider.decide(view);
        if (!(decision.action() instanceof Action.QueryPeers(var members))) {
            return new DecisionStep(view, decision);
        }
        View withResponses = view.with(
                        Peers.asked(members.stream().collect(Collectors.toMap(member -> member, this::answer))))
                .afterProbe(false);
        return new DecisionStep(withResponses, Decider.decide(withResponses));
    }

    private PeerAnswer answer(MemberName member) {
        return Optional.ofNullable(views.get(member))
                .flatMap(view -> view.facts()
                        .<PeerAnswer>map(facts -> new PeerAnswer.Reached(
                                view.isPrimary(),
                                facts.position().lsn(),
                                Optional.of(facts.timeline()),
                                view.settings().tags(),
                                WatchdogArming.isRequiredButUnusable(view),
                                facts.replay().map(ReplayProgress::replayed),
                                true,
                                facts.detached(),
                                Optional.empty())))
                .orElseGet(() -> new PeerAnswer.Unreached("it is lost"));
    }

    /**
     * The view after the step's command has run. Only one command affects the race and is simulated: following another
     * member, which gives this member all of that member's WAL.
     */
    private View afterCommand(DecisionStep step) {
        return step.decision().action() instanceof Action.Follow(var upstream)
                        && upstream.orElse(null) instanceof DataSource.Peer(MemberName source)
                ? disconnectedAt(
                        step.view(), lsnOf(source).max(lsnOf(step.view().me())))
                : step.view();
    }

    private static View disconnectedAt(View view, Lsn received) {
        var replayed = new Lsn(Math.max(0, received.position() - MemberViews.replayLag(view)));
        return view.facts()
                .flatMap(facts -> facts.replay()
                        .map(replay -> facts.with(new ReplayProgress(
                                received,
                                true,
                                replayed,
                                replay.replayedAt(),
                                replay.paused(),
                                false,
                                Optional.empty(),
                                Optional.empty(),
                                replay.archiving(),
                                replay.delay()))))
                .map(facts -> view.with(new PostgresState.Running(facts)))
                .orElse(view);
    }
}
