package io.regent.agent.simulation.server;

import io.regent.postgres.PendingRestart;
import io.regent.postgres.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Two parameters of a server that take effect at its start: {@code shared_buffers}, and {@code max_connections} for the limits that bind a standby. Also {@code restart_after_crash}. */
public final class StartParameters {

    /** No host has that much memory. */
    public static final String TOO_MANY_BUFFERS = "4TB";

    /** One value of each. */
    public record Values(String sharedBuffers, int maxConnections) {

        public static final Values DEFAULT = new Values("128MB", 100);
    }

    private Values configured = Values.DEFAULT;
    private Values running = Values.DEFAULT;

    private boolean restartsAfterCrash = true;

    /** The primary's value, as the control file has it. */
    private int recordedConnections = Values.DEFAULT.maxConnections();

    /** The agent writes {@code postgresql.conf}. */
    public void configure(Map<String, Object> parameters) {
        restartsAfterCrash = !"off".equals(parameters.get("restart_after_crash"));
        configured = new Values(
                parameters
                        .getOrDefault("shared_buffers", Values.DEFAULT.sharedBuffers())
                        .toString(),
                Integer.parseInt(parameters
                        .getOrDefault("max_connections", Values.DEFAULT.maxConnections())
                        .toString()));
    }

    /** Those of the last start, even if it has failed. */
    public Values running() {
        return running;
    }

    /** A standby learns the primary's limit from the WAL. */
    public void replay(StartParameters upstream) {
        recordedConnections = upstream.recordedConnections;
    }

    /** The agent never starts a standby with less than its control file has. */
    void start(Role role) {
        running = role == Role.PRIMARY
                ? configured
                : new Values(configured.sharedBuffers(), Math.max(configured.maxConnections(), recordedConnections));
    }

    void beginWriting() {
        recordedConnections = running.maxConnections();
    }

    boolean restartsAfterCrash() {
        return restartsAfterCrash;
    }

    boolean fitIntoMemory() {
        return !running.sharedBuffers().equals(TOO_MANY_BUFFERS);
    }

    List<PendingRestart> pending() {
        var pending = new ArrayList<PendingRestart>();
        if (running.maxConnections() != configured.maxConnections()) {
            pending.add(new PendingRestart(
                    "max_connections",
                    Integer.toString(running.maxConnections()),
                    Integer.toString(configured.maxConnections())));
        }
        if (!running.sharedBuffers().equals(configured.sharedBuffers())) {
            pending.add(new PendingRestart("shared_buffers", running.sharedBuffers(), configured.sharedBuffers()));
        }
        return pending;
    }
}
