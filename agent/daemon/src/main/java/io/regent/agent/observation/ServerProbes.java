package io.regent.agent.observation;

import io.regent.agent.view.ServerHealth;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;

/** The background probes that run in addition to the HA cycle's own check of PostgreSQL. */
public record ServerProbes(
        DiskProbe disk,
        ConnectionProbe connections,
        PostmasterWatch postmaster,
        StreamProbe stream,
        RemovedWalProbe removedWal,
        SpaceProbe space,
        PrimaryProbe leader,
        TakeoverProbe takeover,
        ReplacedDataProbe system,
        LoginProbe logins)
        implements AutoCloseable {

    /** Starts all probes. */
    public ServerProbes {
        disk.start();
        connections.start();
        postmaster.start();
        stream.start();
        space.start();
        leader.start();
        takeover.start();
        system.start();
        logins.start();
    }

    /** Passes the observed state to the probes, and returns their latest results. A server that is starting or stopping is not expected to respond. */
    public ServerHealth health(PostgresState seen) {
        boolean running = seen.isUp();
        disk.watch(running);
        connections.watch(
                running,
                switch (seen) {
                    case PostgresState.Running(ServerFacts facts) -> facts.role() == Role.PRIMARY;
                    case PostgresState.Unresponsive server -> server.lastKnown() == Role.PRIMARY;
                    default -> false;
                });
        stream.watch(seen);
        logins.watch(seen);
        leader.watch();
        return new ServerHealth(
                disk.timeWithoutWrite(),
                connections.failures(),
                space.spaceForWal().filter(_ -> running),
                stream.refusal(),
                stream.delay(),
                connections.hungFor(),
                running && connections.isPostmasterStopped(),
                stream.receiverFault(),
                space.space(),
                leader.fault(),
                takeover.blockedPort(),
                system.replaced(),
                logins.refusals(),
                removedWal.isRemoved(seen),
                connections.failedSessions(),
                takeover.readiness(),
                takeover.refusingLeader(),
                connections.postmasterSlept(),
                connections.hasSpareCapacity());
    }

    @Override
    public void close() {
        disk.close();
        connections.close();
        postmaster.close();
        stream.close();
        removedWal.close();
        space.close();
        leader.close();
        takeover.close();
        system.close();
        logins.close();
    }
}
