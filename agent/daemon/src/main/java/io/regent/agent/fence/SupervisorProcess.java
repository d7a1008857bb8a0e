package io.regent.agent.fence;

import io.regent.postgres.ServerProcess;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The external process that fences PostgreSQL when the agent cannot. It survives the agent. */
public interface SupervisorProcess {

    /** The result of sending a command. */
    enum SendResult {
        /** The command is in the pipe. */
        SENT,
        /** The pipe is full, because the supervisor is not reading. */
        PIPE_FULL,
        /** The supervisor has exited. */
        NO_READER
    }

    /** The connection to the supervisor. */
    interface CommandPipe extends AutoCloseable {

        /** Sends one command atomically, without blocking. */
        SendResult send(String line);

        @Override
        void close();
    }

    /**
     * Connects to the supervisor, starting it if necessary. May block.
     *
     * @throws IOException if none is running and none can be started
     */
    CommandPipe connect() throws IOException;

    /** Whether a supervisor that another release has started is running. It may not know all commands. May block. */
    boolean isOutdated();

    /**
     * Starts a new supervisor beside the running one, which keeps its deadline and its pipe until {@code takeOver} has returned. May block.
     *
     * @param takeOver must send the current deadline to the new supervisor
     * @throws IOException if it cannot be started
     */
    void replace(Consumer<CommandPipe> takeOver) throws IOException;

    /** The pid of the running supervisor. */
    OptionalLong pid();

    /** Returns and deletes the report of a previous supervisor that fenced PostgreSQL. */
    Optional<String> takeFencingReport() throws IOException;

    /** The identity of the agent's process. A disarmed supervisor exits when that process is gone. */
    ServerProcess.Identity agent();
}
