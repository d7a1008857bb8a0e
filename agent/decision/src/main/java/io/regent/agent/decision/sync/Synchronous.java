package io.regent.agent.decision.sync;

import io.regent.agent.view.SyncMemory;
import io.regent.agent.view.View;
import io.regent.dcs.DataMembers;
import io.regent.dcs.MemberName;
import io.regent.dcs.Safeguard;
import io.regent.dcs.SyncState;
import io.regent.dcs.SynchronousMode;
import io.regent.dcs.Versioned;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SyncNames;
import io.regent.settings.SynchronousSettings;
import java.util.List;
import java.util.Optional;

/** Reads the settings and the state of synchronous replication from a view. */
public final class Synchronous {

    private Synchronous() {}

    /** Whether synchronous mode applies. It never does in a standby cluster, which has no commits of its own. */
    public static boolean isOn(View view) {
        return view.settings().sync().mode() != SynchronousMode.OFF
                && view.settings().standbyCluster().isEmpty();
    }

    /**
     * Whether commits wait for a standby, by synchronous mode or by the user's own {@code synchronous_standby_names}.
     */
    public static boolean commitsWait(View view) {
        return isOn(view) || view.settings().failover().commitsWait();
    }

    public static SyncModeSettings settings(View view) {
        SynchronousSettings sync = view.settings().sync();
        return new SyncModeSettings(
                sync.mode() == SynchronousMode.QUORUM, sync.strict() || isStrictByDefault(view), sync.nodeCount());
    }

    /** Whether strict mode is on only because of the number of data members. */
    public static boolean isStrictByDefault(View view) {
        return view.settings().sync().strictFromThirdMember() && DataMembers.areEnoughForStrictMode(view.cluster());
    }

    /**
     * The data members that the leader records. It adds names only while a standby streams: otherwise two hosts that join at once would stop all writes
     * until the first of them is cloned.
     */
    public static List<MemberName> dataMembers(View view, ServerFacts facts) {
        if (!view.settings().defaults().has(Safeguard.STRICT_FROM_THIRD_MEMBER)) {
            return List.of();
        }
        boolean hasStandby = view.cluster().members().stream()
                .anyMatch(member -> ReconnectingStandbys.streams(facts, member.name()));
        return hasStandby ? DataMembers.in(view.cluster()) : DataMembers.stillRecorded(view.cluster());
    }

    /** The content of the sync key or, if the key is missing, its last known content. */
    public static Optional<SyncState> syncState(View view) {
        return syncKey(view).or(() -> view.memory().sync().lastSyncState());
    }

    /** The content of the sync key. */
    public static Optional<SyncState> syncKey(View view) {
        return view.cluster().sync().map(Versioned::value);
    }

    /**
     * Whether the sync key may be written in this HA cycle: no earlier step has failed, and the DCS has rejected no
     * write.
     */
    static boolean mayWriteSyncKey(View view) {
        return !view.answers().sync().failed() && view.answers().refusal().isEmpty();
    }

    /**
     * The {@code synchronous_standby_names} of a running server, or the value set in this HA cycle for a stopped one.
     */
    static Optional<SyncNames> inForce(View view) {
        return view.facts().map(facts -> facts.sync().names()).or(view.answers().sync()::last);
    }

    /** Whether a running server shows standby names, but may still acknowledge commits without waiting for them. */
    public static boolean isPending(View view) {
        return view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                && facts.sync().pending();
    }

    /** The message that explains why a leader's standbys are not synchronous yet; empty unless {@code synchronous_standby_names} is pending. */
    public static Optional<String> problem(View view) {
        return isOn(view) && view.isConfirmedLeader() && isPending(view)
                ? Optional.of(
                        "commits may not wait for a standby yet: PostgreSQL has not applied synchronous_standby_names,"
                                + " usually because its checkpointer is busy. Check the disk load")
                : Optional.empty();
    }

    /**
     * The primary's {@code synchronous_standby_names}, and the flush LSN at which commits were first known to wait for
     * that value. Setting the parameter resets the LSN. Empty while the value is pending.
     */
    public static Optional<SyncMemory.Change> change(View view) {
        if (!(view.postgres() instanceof PostgresState.Running(ServerFacts facts))
                || facts.role() != Role.PRIMARY
                || facts.sync().pending()) {
            return Optional.empty();
        }
        var inForce = facts.sync().names();
        boolean changed = !view.answers().sync().given().isEmpty();
        return view.memory()
                .sync()
                .change()
                .filter(previous -> !changed && previous.names().equals(inForce))
                .or(() -> Optional.of(new SyncMemory.Change(inForce, facts.flushed())));
    }
}
