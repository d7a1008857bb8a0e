package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Peers;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.agent.view.WalEnd;
import io.regent.dcs.Cluster;
import io.regent.dcs.MemberName;
import io.regent.dcs.SyncState;
import io.regent.dcs.Versioned;
import io.regent.postgres.ControlData;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.wal.WalPosition;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Determines whether a failover may discard WAL that this member wrote as the primary; such WAL is called "in doubt". It can hold commits that were
 * still waiting for a synchronous standby. A primary hides those commits from other sessions, but a restart makes them visible. {@link FormerPrimary}
 * therefore keeps such a server stopped.
 */
public final class WalInDoubt {
    private WalInDoubt() {}

    /**
     * Whether WAL in doubt keeps a server stopped. It does only in synchronous mode, because an asynchronous primary
     * lets clients read unreplicated commits anyway. It does not in a pause, when the operator decides what runs.
     */
    static boolean keepsServerStopped(View view) {
        return Synchronous.isOn(view) && view.wantsPrimary() && !view.paused();
    }

    /** Whether the local data are a former primary's, and nothing in this view proves that their WAL survives. */
    static boolean exists(View view) {
        boolean stoppedAsPrimary = view.postgres() instanceof PostgresState.Stopped(ControlData control, boolean _)
                && control.isFromPrimary();
        return keepsServerStopped(view)
                && (stoppedAsPrimary || view.memory().server().walInDoubt())
                && !isResolved(view);
    }

    /**
     * Whether the next HA cycle has to remember that the WAL is in doubt. Once PostgreSQL has started as a standby, its control file no longer shows
     * that it was a primary.
     */
    public static boolean after(View view, Decision decision) {
        if (decision.action() instanceof Action.Demote(Demotion kind) && kind == Demotion.KEEP_STOPPED) {
            return true;
        }
        boolean onTheWayToStandby = view.answers().walEnd().isPresent()
                || decision.action() instanceof Action.RecoverCrash
                || decision.action() instanceof Action.StartStandby;
        return view.memory().server().walInDoubt() ? !isResolved(view) : onTheWayToStandby && exists(view);
    }

    /** Where the local WAL ends; empty if that is not known in this HA cycle. */
    public static Optional<WalPosition> localWalEnd(View view) {
        if (view.postgres() instanceof PostgresState.Running(ServerFacts facts)) {
            return Optional.of(facts.position()).filter(_ -> facts.role() == Role.STANDBY && facts.knowsEndOfWal());
        }
        return view.answers().walEnd().orElse(null) instanceof WalEnd.Found(WalPosition end)
                ? Optional.of(end)
                : Optional.empty();
    }

    private static boolean isResolved(View view) {
        return view.historiesAgree()
                || RunningStandby.streamsFromLeader(view)
                || isOnEverySuccessor(view)
                || isPrimaryAgain(view)
                || isReplaced(view);
    }

    /**
     * Whether every member that can win a leader race has all local WAL. That holds if the standbys in the sync key
     * that may lack a part of it are too few to reach the quorum. The last read of an unreachable DCS can predate this
     * member's last write of the sync key, so the condition must hold both for the value last read and for the value
     * last written.
     */
    static boolean isOnEverySuccessor(View view) {
        boolean walEndChecked =
                view.answers().walEnd().isPresent() || localWalEnd(view).isPresent();
        if (!walEndChecked || !(view.peers() instanceof Peers.Asked peers) || peers.hasPrimary()) {
            return false;
        }
        Optional<SyncState> lastWritten =
                view.lastWithLeader().flatMap(Cluster::sync).map(Versioned::value);
        return Stream.concat(Synchronous.syncState(view).stream(), lastWritten.stream())
                .allMatch(sync -> sync.isLeader(view.me())
                        && sync.standbys().stream()
                                        .filter(standby -> !hasAllWal(view, peers, standby))
                                        .count()
                                <= sync.quorum());
    }

    private static boolean hasAllWal(View view, Peers.Asked peers, MemberName standby) {
        return localWalEnd(view)
                .flatMap(end -> peers.of(standby).filter(peer -> peer.hasAllWal(end)))
                .isPresent();
    }

    private static boolean isPrimaryAgain(View view) {
        return !view.isRunning(Task.DEMOTE) && view.factsAs(Role.PRIMARY).isPresent();
    }

    /** Whether a rewind or clone has replaced the WAL in doubt. {@code pg_rewind} leaves a {@code backup_label}, like a base backup. */
    private static boolean isReplaced(View view) {
        return (view.postgres() instanceof PostgresState.Stopped(ControlData control, boolean _)
                        && control.backupLabel())
                || view.hasSucceeded(Task.CLONE);
    }
}
