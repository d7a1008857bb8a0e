package io.regent.agent.decision.race;

import io.regent.agent.decision.leaderchange.WatchdogArming;
import io.regent.agent.decision.members.CrossSiteRestriction;
import io.regent.agent.view.View;
import io.regent.cluster.SelfReportedObstacle;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerFacts;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The lasting conditions that would keep this standby out of the leader race if the leader failed now. The standby publishes them in its member key,
 * where {@link Candidates} reads them.
 */
public final class LocalPromotionObstacles {

    private LocalPromotionObstacles() {}

    /** Empty for the leader, for a primary, and if PostgreSQL is not running. */
    public static Optional<List<SelfReportedObstacle>> of(View view) {
        return view.postgres().isUp() && !view.isPrimary() && !view.cluster().isLedBy(view.me())
                ? Optional.of(Stream.of(SelfReportedObstacle.values())
                        .filter(obstacle -> applies(view, obstacle))
                        .toList())
                : Optional.empty();
    }

    private static boolean applies(View view, SelfReportedObstacle obstacle) {
        return switch (obstacle) {
            case SERVER -> view.postgres() instanceof PostgresState.Unresponsive || Candidacy.isUnhealthy(view);
            case WATCHDOG -> WatchdogArming.isRequiredButUnusable(view);
            case SITE -> !CrossSiteRestriction.permitsEventually(view, view.me());
            case LAG ->
                view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                        && Candidacy.lag(view, facts).isPresent()
                        && view.settings().failover().despiteLagAfter().isEmpty();
        };
    }
}
