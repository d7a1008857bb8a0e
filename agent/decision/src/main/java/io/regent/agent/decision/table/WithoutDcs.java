package io.regent.agent.decision.table;

import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.failsafe.FailsafeRules;
import io.regent.agent.decision.server.FormerPrimary;
import io.regent.agent.view.BackgroundWork.Running;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.postgres.PostgresState;
import java.util.Optional;

/**
 * Decides while the DCS is unreachable. The lease cannot be confirmed, so a primary is demoted unless its failsafe check succeeds. Standbys are left
 * unchanged, unless a major upgrade has replaced their data.
 */
final class WithoutDcs {

    private WithoutDcs() {}

    static Optional<Decision> decide(View view) {
        if (!view.lacksDcs()) {
            return Decisions.none();
        }
        if (view.paused()) {
            return Decisions.waits(Rule.DCS_UNREACHABLE_PAUSED);
        }
        if (view.memory().server().bootstrapping()) {
            return Decisions.waits(Rule.BOOTSTRAP_WITHOUT_DCS);
        }
        if (view.work() instanceof Running running) {
            return DemotionEscalation.isDue(view, running) ? demotes(view) : whileBusy(view, running.task());
        }
        if (view.isPrimary()) {
            return FailsafeRules.decide(view, FormerPrimary.demotionWithoutDcs(view))
                    .or(() -> demotes(view));
        }
        if (view.startsAsPrimary()) {
            return demotes(view);
        }
        if (view.postgres() instanceof PostgresState.Running
                && view.system().equals(view.health().replacedSystem())) {
            return Decisions.demotes(Demotion.FOR_UPGRADE, Rule.UPGRADE_MISSED);
        }
        return FormerPrimary.withoutDcs(view)
                .or(() -> Decisions.waits(
                        view.postgres() instanceof PostgresState.Running
                                ? Rule.DCS_UNREACHABLE_STANDBY
                                : Rule.DCS_UNREACHABLE));
    }

    private static Optional<Decision> whileBusy(View view, Task task) {
        if (view.isPrimary() && !WhileBusy.needsNoDemotion(view, task)) {
            return demotes(view);
        }
        return switch (task) {
            case DEMOTE -> Decisions.waits(Rule.DCS_UNREACHABLE_DEMOTING);
            case PROMOTE, START_PRIMARY -> demotes(view);
            case RESTART -> view.wasPrimary() ? demotes(view) : Decisions.waits(Rule.DCS_UNREACHABLE_STANDBY);
            case BOOTSTRAP, CUSTOM_BOOTSTRAP, CLONE, START_STANDBY, FOLLOW, COPY_SLOTS, FETCH_WAL, REWIND, RECOVER ->
                Decisions.waits(Rule.DCS_UNREACHABLE);
        };
    }

    /**
     * Demotes the primary. Without a data directory PostgreSQL cannot be restarted read-only, so it is only stopped.
     */
    private static Optional<Decision> demotes(View view) {
        return Decisions.demotes(
                view.isWithoutData() ? Demotion.IMMEDIATE_NOLOCK : FormerPrimary.demotionWithoutDcs(view),
                Rule.DCS_UNREACHABLE_DEMOTE);
    }
}
