package io.regent.postgres;

import java.time.OffsetDateTime;
import java.util.Optional;

/** The state of the local server at one observation. */
public sealed interface PostgresState {

    /** Whether a postmaster runs and has finished starting, whether or not it answers the agent. */
    default boolean isUp() {
        return this instanceof Running || this instanceof Unresponsive;
    }

    /** There is no data directory, or an empty one. */
    record NoData() implements PostgresState {}

    /** The data directory cannot be read, or contains something other than a PostgreSQL cluster. */
    record UnreadableData(String reason) implements PostgresState {}

    /**
     * A rewind, a clone or a major upgrade was begun and not finished; the directory must not be started.
     */
    record Unfinished(Work work) implements PostgresState {

        /** The unfinished operation. */
        public enum Work {
            CLONE,
            REWIND,
            UPGRADE
        }
    }

    /**
     * The data directory is there, and no postmaster runs on it.
     *
     * @param afterCrash whether the postmaster was seen to exit by itself after the crash of a server process, and nobody has started it since
     */
    record Stopped(ControlData control, boolean afterCrash) implements PostgresState {

        /** A server that is not known to have exited by itself. */
        public Stopped(ControlData control) {
            this(control, false);
        }
    }

    /**
     * A postmaster runs on the data directory but does not accept connections yet.
     *
     * @param role the role that it will have once it accepts connections
     */
    record Starting(ControlData control, Role role) implements PostgresState {}

    /** The server answered the monitoring query. */
    record Running(ServerFacts facts) implements PostgresState {}

    /**
     * A postmaster is running, but the monitoring query failed: it timed out, or the agent could not log in.
     *
     * @param lastKnown the role at the last successful query, or else according to the control file
     * @param postmasterStart the postmaster's start time, which identifies the unresponsive process
     * @param reason a message for the operator
     * @param stopRequested whether the server is shutting down, which includes waiting for sessions in a smart shutdown. It rejects new connections then
     * @param loginFailure present when the server answers and the agent cannot log in; clients may be served as usual
     * @param reinitializing whether the postmaster rejects connections because a server process has crashed, and runs crash recovery by itself
     */
    record Unresponsive(
            Role lastKnown,
            OffsetDateTime postmasterStart,
            ControlData control,
            String reason,
            boolean stopRequested,
            Optional<LoginFailure> loginFailure,
            boolean reinitializing)
            implements PostgresState {

        /** A server that is not known to be in crash recovery. */
        public Unresponsive(
                Role lastKnown,
                OffsetDateTime postmasterStart,
                ControlData control,
                String reason,
                boolean stopRequested,
                Optional<LoginFailure> loginFailure) {
            this(lastKnown, postmasterStart, control, reason, stopRequested, loginFailure, false);
        }

        /** A server that has not refused a login. */
        public Unresponsive(
                Role lastKnown,
                OffsetDateTime postmasterStart,
                ControlData control,
                String reason,
                boolean stopRequested) {
            this(lastKnown, postmasterStart, control, reason, stopRequested, Optional.empty());
        }

        /** A copy for a postmaster that runs crash recovery by itself. */
        public Unresponsive asReinitializing() {
            return new Unresponsive(lastKnown, postmasterStart, control, reason, stopRequested, loginFailure, true);
        }
    }
}
