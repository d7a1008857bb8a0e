package io.regent.agent.decision;

import io.regent.agent.decision.Situations.Word;
import io.regent.agent.view.InitializeClaim;
import io.regent.dcs.Initialization;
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
        table.add(
                "No data, no leader, a method that needs none: dynamic configuration",
                views -> views.withoutData().whileLeaseIsVacant().with(with -> with.mayCloneWithoutLeader = true),
                configurations);
    }
}
