package io.regent.agent.decision;

import io.regent.agent.decision.Situations.Word;
import io.regent.agent.view.InitializeClaim;
import io.regent.dcs.Initialization;
import io.regent.dcs.SynchronousMode;
import io.regent.settings.SynchronousSettings;
import java.util.LinkedHashMap;

/** The printed table of a member without data, when only the backup repository may be left of its cluster. */
final class RowsOfLostClusters {

    private RowsOfLostClusters() {}

    static void addTo(DecisionTable table) {
        var claims = new LinkedHashMap<String, Word>();
        for (InitializeClaim claim : InitializeClaim.values()) {
            claims.put(claim.name(), views -> views.withClaim(claim));
        }
        table.add(
                "No data and an empty DCS: claim",
                views -> views.withoutData().whileLeaseIsVacant().withInitialization(new Initialization.Absent()),
                claims);

        var configurations = new LinkedHashMap<String, Word>();
        configurations.put("not written yet", Views::withoutConfig);
        configurations.put("written", Situations.NOTHING);
        configurations.put("quorum, listed", views -> inQuorumMode(views).promising("pg-1", 0, "pg-2"));
        configurations.put("quorum, last leader", views -> inQuorumMode(views).promising("pg-2", 0, "pg-1"));
        configurations.put("quorum, not listed", views -> inQuorumMode(views).promising("pg-1", 0, "pg-3"));
        configurations.put("async, listed", views -> views.promising("pg-1", 0, "pg-2"));
        table.add(
                "No data, no leader, a method that needs none: dynamic configuration",
                views -> views.withoutData().whileLeaseIsVacant().with(with -> with.mayCloneWithoutLeader = true),
                configurations);
    }

    private static Views inQuorumMode(Views views) {
        return views.synchronous(new SynchronousSettings(SynchronousMode.QUORUM, false, 1, -1));
    }
}
