package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.data.Rejoin;
import io.regent.agent.decision.data.SelfRepair;
import io.regent.agent.decision.members.FollowTarget;
import io.regent.agent.decision.members.UpstreamChoice;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.View;
import io.regent.postgres.Divergence;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.StartAs;
import io.regent.postgres.Upstream;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides for a standby that accepts no connections yet, or refuses the agent's login. Only more WAL may make it consistent, or bring it the
 * present password. So it must follow the present leader like a {@link RunningStandby}, and gets the same repairs.
 *
 * <p>Its upstream is changed by a stop. The end of its WAL is then known, and the next start compares that with the leader's history.
 */
public final class UnqueriedStandby {

    /** A usual start ends within this time, and the server then changes its upstream without a restart. */
    private static final Duration USUAL_START = Duration.ofSeconds(5);

    private UnqueriedStandby() {}

    /** The next step towards streaming from the present leader; empty if the server has what it needs, or is no such standby. */
    public static Optional<Decision> decide(View view) {
        return FollowTarget.historySource(view)
                .filter(_ -> !view.paused() && lacksUpstream(view))
                .flatMap(source -> changeUpstream(view, source))
                .or(() -> SelfRepair.ofRemovedWal(view));
    }

    /** The server is stopped only if its next start can get an upstream. Otherwise a long recovery would begin again and again. */
    private static Optional<Decision> changeUpstream(View view, DataSource source) {
        if (view.divergence().isEmpty()) {
            return Decisions.of(new Action.CheckDivergence(source), Rule.COMPARE);
        }
        Optional<Decision> stop = Decisions.of(new Action.StopStandby(), Rule.STOP_TO_FOLLOW);
        return switch (view.divergence().orElseThrow()) {
            case Divergence.Follows _ -> stop;
            case Divergence.Inconclusive _ -> Decisions.none();
            case Divergence.Diverged _, Divergence.TimelineConflict _ ->
                configuredUpstream(view).isPresent() ? stop : Rejoin.decide(view, source);
        };
    }

    /** Whether the server waits for WAL, and is not set to get it from the upstream that this HA cycle has chosen. */
    private static boolean lacksUpstream(View view) {
        return (waitsForWal(view) || refusesLogin(view))
                && FollowTarget.of(view)
                        .upstream()
                        .flatMap(source -> UpstreamChoice.of(source, view))
                        .filter(wanted -> configuredUpstream(view)
                                .filter(wanted::isSameAs)
                                .isEmpty())
                        .isPresent();
    }

    private static boolean waitsForWal(View view) {
        return view.postgres() instanceof PostgresState.Starting
                && !view.startsAsPrimary()
                && view.hasLasted(view.memory().server().startingSince(), USUAL_START);
    }

    /** Such a server may have clients. If this agent has never seen its upstream, only an older timeline shows that it follows no present leader. */
    private static boolean refusesLogin(View view) {
        return view.postgres() instanceof PostgresState.Unresponsive server
                && server.loginFailure().isPresent()
                && (view.memory().replication().recovery().isPresent()
                        || view.leaderTimeline()
                                .filter(server.control().newestTimeline()::isBefore)
                                .isPresent());
    }

    private static Optional<Upstream> configuredUpstream(View view) {
        return view.memory().replication().recovery().flatMap(StartAs.Standby::upstream);
    }

    /** How the standby is set up after this HA cycle; empty for a primary, and if this agent has neither started nor queried the server. */
    public static Optional<StartAs.Standby> nextMemory(View view, Decision decision) {
        return switch (decision.action()) {
            case Action.StartStandby(Optional<DataSource> source) -> following(view, source);
            case Action.Follow(Optional<DataSource> source) -> following(view, source);
            case Action.Question _, Action.Command _ ->
                view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                        ? Optional.of(new StartAs.Standby(facts.upstream())).filter(_ -> facts.role() == Role.STANDBY)
                        : view.memory().replication().recovery();
        };
    }

    private static Optional<StartAs.Standby> following(View view, Optional<DataSource> source) {
        return Optional.of(new StartAs.Standby(source.flatMap(from -> UpstreamChoice.of(from, view))));
    }
}
