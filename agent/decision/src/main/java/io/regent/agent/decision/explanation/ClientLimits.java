package io.regent.agent.decision.explanation;

import io.regent.agent.view.View;
import io.regent.dcs.ConditionType;
import io.regent.dcs.WritesBlocked;
import io.regent.postgres.ClientAccess;
import io.regent.postgres.ServerFacts;
import java.util.Optional;

/** Settings with which a healthy server turns clients away. They are only reported, because the next primary would have the same ones. */
public final class ClientLimits {

    private ClientLimits() {}

    /**
     * The message for a server that has no free connection slots. That does not count as blocked writes, because open
     * sessions still commit. The message omits the number of sessions, because that changes all the time and the member
     * key would be rewritten in each HA cycle.
     */
    public static Optional<String> connectionsProblem(View view) {
        return access(view)
                .filter(ClientAccess::refusesConnections)
                .map(access ->
                        "PostgreSQL refuses new connections: all %d slots for applications are in use (max_connections is %d, %d reserved)"
                                .formatted(
                                        access.connectionLimit(),
                                        access.maxConnections(),
                                        access.reservedConnections()));
    }

    /** Reports a primary with {@code default_transaction_read_only}. A leader that is still in recovery is reported with another cause. */
    static Optional<WritesBlocked> readOnly(View view) {
        return access(view)
                .filter(access -> access.readOnly() && view.isPrimary())
                .map(_ -> new WritesBlocked(
                        ConditionType.READ_ONLY,
                        "default_transaction_read_only is on for all databases of " + view.me()));
    }

    private static Optional<ClientAccess> access(View view) {
        return view.facts().flatMap(ServerFacts::clients);
    }
}
