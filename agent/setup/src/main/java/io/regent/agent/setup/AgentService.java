package io.regent.agent.setup;

import java.io.IOException;
import java.util.Optional;

/** How the agent or witness of this host is run. */
interface AgentService {

    int LOG_LINES = 15;

    /** The line in the plan. */
    String description();

    /** Starts it; the undo stops it together with its PostgreSQL. */
    void start(Undo undo) throws IOException;

    /** Empty when it does not run. */
    Optional<ProcessHandle> agent() throws IOException;

    /** The end of the agent log. */
    String recentLog() throws IOException;

    /** What an operator types to start it. */
    String startCommand();
}
