package io.regent.agent.execution;

import io.regent.agent.view.View;
import io.regent.postgres.PostgresState;

/**
 * Takes over a server that runs already when the agent starts: it gets the settings in force by a reload, whoever has configured it before. A server of another cluster is left as it is.
 */
final class ServerAdoption {

    private final ServerReload reload;
    private boolean first = true;
    private boolean open;

    ServerAdoption(ServerReload reload) {
        this.reload = reload;
    }

    void settle(View view) {
        if (first) {
            first = false;
            open = view.postgres() instanceof PostgresState.Running
                    || view.loginFailure().isPresent();
        }
        if (open && view.postgres() instanceof PostgresState.Running && view.isOfThisCluster()) {
            open = false;
            reload.adopt();
        }
    }
}
