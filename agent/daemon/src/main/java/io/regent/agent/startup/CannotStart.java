package io.regent.agent.startup;

/** Something on this machine or in the cluster forbids the agent to start. The message is for the operator. */
public final class CannotStart extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public CannotStart(String message) {
        super(message);
    }
}
