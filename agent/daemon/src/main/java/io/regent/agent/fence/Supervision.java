package io.regent.agent.fence;

import io.regent.agent.cycle.Fence;
import io.regent.dcs.Deadline;
import io.regent.settings.values.HostAddress;
import java.util.Optional;

/** The line of fencing outside the agent's process, as the agent sees it. Any thread may call it; calls do not block. */
public interface Supervision extends Fence {

    /**
     * A new process is about to become the postmaster of a primary. It is the one to end from now on, also if it hangs before it
     * looks like a server.
     */
    void serverStarts();

    /**
     * The server was seen as a standby. What an earlier agent has armed stays: that agent may have asked for a promotion that
     * is still to come.
     */
    void standbySeen();

    /**
     * A virtual IP must be gone by then, whether or not there is a server to end. The kernel sees to that, unless the machine is suspended.
     *
     * @param end empty when the address has been removed
     */
    default void addressEnds(String networkInterface, HostAddress address, Optional<Deadline> end) {}

    /** The agent ends as it should, and its server is stopped or an operator's. */
    void dismiss();

    /** Nobody watches when this process dies. */
    Supervision NONE = new Supervision() {
        @Override
        public void arm(Deadline until) {}

        @Override
        public void disarm() {}

        @Override
        public void serverStarts() {}

        @Override
        public void standbySeen() {}

        @Override
        public void dismiss() {}
    };
}
