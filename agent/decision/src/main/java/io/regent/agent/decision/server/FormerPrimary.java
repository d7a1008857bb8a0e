package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.members.FollowTarget;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.postgres.PostgresState;
import java.util.Optional;

/**
 * In synchronous mode a former primary stays stopped while its {@linkplain WalInDoubt WAL is in doubt}, so that no client reads rows that a
 * failover discards. It starts once its WAL is known to survive, after a rewind, or with the leader lease.
 *
 * <p>Rejecting clients in {@code pg_hba.conf} is no alternative: libpq tries the next host after a refused connection, but not after a refused
 * login.
 */
public final class FormerPrimary {
    private FormerPrimary() {}

    /** The kind of demotion for a primary that has lost the DCS. */
    public static Demotion demotionWithoutDcs(View view) {
        return WalInDoubt.keepsServerStopped(view) ? Demotion.KEEP_STOPPED : Demotion.OFFLINE;
    }

    /**
     * Decides for a former primary while the DCS is unreachable, when only the standbys can prove that its WAL survives a failover. A server that
     * this agent found stopped, as after fencing or a reboot, is never started without the DCS, because a restore or upgrade may be working on its
     * data directory.
     */
    public static Optional<Decision> withoutDcs(View view) {
        boolean rememberedInDoubt = view.memory().server().walInDoubt() && WalInDoubt.keepsServerStopped(view);
        return switch (view.postgres()) {
            case PostgresState.Stopped _
            when rememberedInDoubt && WalInDoubt.isOnEverySuccessor(view) ->
                Decisions.of(new Action.StartStandby(Optional.empty()), Rule.DCS_UNREACHABLE_START);
            case PostgresState.Stopped _
            when WalInDoubt.exists(view) ->
                nextWalCheck(view)
                        .filter(_ -> rememberedInDoubt)
                        .or(() -> Decisions.waits(Rule.DCS_UNREACHABLE_WAL_IN_DOUBT));
            case PostgresState.Running _
            when WalInDoubt.exists(view) -> askPeers(view).or(FormerPrimary::stop);
            default -> Decisions.none();
        };
    }

    /** Whether the former primary takes part in the leader race while it is stopped, instead of being started as a standby first. */
    static boolean racesWhileStopped(View view) {
        return view.lease() instanceof Lease.Vacant && WalInDoubt.exists(view);
    }

    /**
     * Stops a former primary that was started for the leader race, if another member has won without all of its WAL, or if the WAL cannot be compared
     * with the winner's.
     */
    public static Optional<Decision> underAnotherLeader(View view) {
        if (!WalInDoubt.exists(view)) {
            return Decisions.none();
        }
        return FollowTarget.historySource(view)
                .filter(_ -> view.divergence().isEmpty())
                .flatMap(leader -> Decisions.of(new Action.CheckDivergence(leader), Rule.COMPARE))
                .or(FormerPrimary::stop);
    }

    /** The message that explains why the stopped server serves no reads. A switchover passes through this state briefly, and is not reported. */
    public static Optional<String> problem(View view) {
        boolean isLasting = view.memory().server().walInDoubt() || view.lease() instanceof Lease.Unknown;
        boolean keptStopped = view.postgres() instanceof PostgresState.Stopped
                && !view.isBusy()
                && !(view.lease() instanceof Lease.Held)
                && WalInDoubt.exists(view);
        return keptStopped && isLasting
                ? Optional.of("PostgreSQL stays stopped and serves no reads: it was the primary, and may have"
                        + " unacknowledged commits that a failover discards. The agent starts it "
                        + (view.lease() instanceof Lease.Unknown
                                ? "when the DCS is reachable again"
                                : "when it has won the leader race, or has compared its WAL with the new leader's"))
                : Optional.empty();
    }

    /** The next step in finding out whether the standbys have all WAL of the stopped server; empty once its WAL is read and the peers are queried. */
    public static Optional<Decision> nextWalCheck(View view) {
        return view.answers().walEnd().isEmpty()
                ? Decisions.of(new Action.FindWalEnd(), Rule.FIND_WAL_END)
                : askPeers(view);
    }

    private static Optional<Decision> askPeers(View view) {
        return view.peers() instanceof Peers.NotAsked
                ? MemberSelection.query(view, Rule.ASK_WHO_HAS_WAL)
                : Decisions.none();
    }

    private static Optional<Decision> stop() {
        return Decisions.demotes(Demotion.KEEP_STOPPED, Rule.STOP_WAL_IN_DOUBT);
    }
}
