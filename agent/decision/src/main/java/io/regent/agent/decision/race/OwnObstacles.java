package io.regent.agent.decision.race;

import io.regent.agent.decision.members.CrossSiteHold;
import io.regent.agent.decision.takeover.WatchdogArming;
import io.regent.agent.view.View;
import io.regent.cluster.OwnObstacle;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerFacts;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What would keep this standby out of the leader race for good if the leader were lost now. It publishes that for {@link Candidates}. */
public final class OwnObstacles {

    private OwnObstacles() {}

    /** Absent for the leader, and unless PostgreSQL runs. */
    public static Optional<List<OwnObstacle>> of(View view) {
        boolean runs = view.postgres() instanceof PostgresState.Running
                || view.postgres() instanceof PostgresState.Unresponsive;
        return runs && !view.isPrimary() && !view.cluster().isLedBy(view.me())
                ? Optional.of(Stream.of(OwnObstacle.values())
                        .filter(obstacle -> applies(view, obstacle))
                        .toList())
                : Optional.empty();
    }

    private static boolean applies(View view, OwnObstacle obstacle) {
        return switch (obstacle) {
            case SERVER -> view.postgres() instanceof PostgresState.Unresponsive || Candidacy.isAiling(view);
            case WATCHDOG -> WatchdogArming.isImpossible(view);
            case SITE -> !CrossSiteHold.permitsEventually(view, view.me());
            case LAG ->
                view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                        && Candidacy.lag(view, facts).isPresent()
                        && view.settings().failover().despiteLagAfter().isEmpty();
        };
    }
}
