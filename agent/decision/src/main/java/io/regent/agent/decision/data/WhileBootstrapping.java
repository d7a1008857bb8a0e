package io.regent.agent.decision.data;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.leaderchange.WatchdogArming;
import io.regent.agent.decision.members.FollowTarget;
import io.regent.agent.decision.sync.SyncBeforeWriting;
import io.regent.agent.view.BackgroundWork.Failed;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.Initialization;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.wal.SystemIdentifier;
import java.util.Optional;

/**
 * Decides while this member bootstraps the cluster. Once PostgreSQL runs, the member writes the system identifier, the dynamic configuration and the
 * leader key, in that order. Other members wait until then, and a failure deletes the initialize key. A standby cluster starts from a clone of the
 * remote primary, and so has its system identifier.
 */
public final class WhileBootstrapping {

    private WhileBootstrapping() {}

    public static Optional<Decision> decide(View view) {
        if (!view.memory().server().bootstrapping()) {
            return Decisions.none();
        }
        if (view.isBusy()) {
            return Decisions.waits(Rule.BOOTSTRAPPING);
        }
        if (view.work() instanceof Failed(Task _, String reason)) {
            return Decisions.of(new Action.AbortBootstrap(reason), Rule.BOOTSTRAP_FAILED);
        }
        return switch (view.postgres()) {
            case PostgresState.Running(ServerFacts facts)
            when view.isPrimary() != view.isStandbyCluster() -> registerCluster(view, facts);
            case PostgresState.Stopped _
            when view.isStandbyCluster() ->
                Decisions.of(new Action.StartStandby(FollowTarget.of(view).upstream()), Rule.BOOTSTRAP_STANDBY_CLUSTER);
            case PostgresState.Starting _ when view.isStandbyCluster() -> Decisions.waits(Rule.BOOTSTRAPPING);
            case PostgresState.Unresponsive _ when view.isStandbyCluster() -> Decisions.waits(Rule.BOOTSTRAPPING);
            case PostgresState.Running _,
                    PostgresState.Stopped _,
                    PostgresState.Starting _,
                    PostgresState.Unresponsive _,
                    PostgresState.NoData _,
                    PostgresState.UnreadableData _,
                    PostgresState.Unfinished _ ->
                Decisions.of(new Action.AbortBootstrap("PostgreSQL is not running"), Rule.BOOTSTRAP_FAILED);
        };
    }

    private static Optional<Decision> registerCluster(View view, ServerFacts facts) {
        if (view.cluster().initialization() instanceof Initialization.Done(SystemIdentifier clusterSystemId)
                && !clusterSystemId.equals(facts.system())) {
            return Decisions.of(
                    new Action.AbortBootstrap(
                            "another member has initialized the cluster with system ID " + clusterSystemId),
                    Rule.BOOTSTRAP_FAILED);
        }
        var withoutWatchdog =
                new Decision(new Action.AbortBootstrap("watchdog.mode is required"), Rule.BOOTSTRAP_WITHOUT_WATCHDOG);
        return Optional.of(view)
                .filter(found -> found.lease() instanceof Lease.Vacant)
                .flatMap(found -> WatchdogArming.decide(found, withoutWatchdog))
                .or(() -> writeNextKey(view, facts));
    }

    private static Optional<Decision> writeNextKey(View view, ServerFacts facts) {
        if (!view.isOfThisCluster()) {
            return Decisions.of(new Action.WriteInitialize(facts.system()), Rule.WRITE_SYSTEM_ID);
        }
        if (view.cluster().config().isEmpty()) {
            return Decisions.of(new Action.WriteConfig(), Rule.WRITE_FIRST_CONFIG);
        }
        return view.lease() instanceof Lease.Vacant
                ? SyncBeforeWriting.beforeBootstrap(view)
                        .or(() -> Decisions.of(new Action.AcquireLease(), Rule.LEAD_NEW_CLUSTER))
                : Decisions.none();
    }
}
