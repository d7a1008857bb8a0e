package io.regent.agent.fence;

import io.regent.postgres.ServerProcess;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/** The external process that fences PostgreSQL when the agent cannot. It survives the agent. */
public interface SupervisorProcess {

    /** The result of sending a command. */
    enum Sent {
        /** The command is in the pipe. */
        YES,
        /** The pipe is full, because the supervisor is not reading. */
        NO_ROOM,
        /** The supervisor has exited. */
        NO_READER
    }

    /** The connection to the supervisor. */
    interface Line extends AutoCloseable {

        /** Sends one command atomically, without blocking. */
        Sent send(String line);

        @Override
        void close();
    }

    /**
     * Connects to the supervisor, starting it if necessary. May block.
     *
     * @throws IOException if none is running and none can be started
     */
    Line connect() throws IOException;

    /** The pid of the running supervisor. */
    OptionalLong pid();

    /** Returns and deletes the report of a previous supervisor that fenced PostgreSQL. */
    Optional<String> takeFencingReport() throws IOException;

    /** The identity of the agent's process. A disarmed supervisor exits when that process is gone. */
    ServerProcess.Identity agent();
}
