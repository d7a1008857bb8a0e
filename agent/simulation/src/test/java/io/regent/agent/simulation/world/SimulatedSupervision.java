package io.regent.agent.simulation.world;

import io.regent.agent.view.View;
import io.regent.postgres.PostgresState;
import java.time.Duration;

/**
 * Whether anything on a node is there to keep its server from writing without the lease. This is the one place that says when
 * the oracle of the one writer looks away (docs/contributors/simulation.md, "What the oracles do not ask"):
 *
 * <ul>
 *   <li>the postmaster stands still, so that it does not hear of a fast stop, and there never was a lease whose end could
 *       make anybody kill the server;
 *   <li>the machine has only just thawed: its server may go on a moment before its fence does;
 *   <li>the agent believes that the cluster is paused, and so leaves its server alone; or it ended in that belief, and the next
 *       one has not yet observed that server.
 * </ul>
 *
 * <p>A machine whose watchdog runs is protected all the same. Where a test has taken the supervisor away, also while the agent's process is dead or stopped, until the next agent has come to
 * the end of its first cycle, and while anything goes on that a dead agent has begun.
 */
public final class SimulatedSupervision {

    /** What a fence or a demotion that has begun needs to end the last session, if the postmaster listens. */
    private static final Duration GRACE = Duration.ofMillis(1_500);
    /** How long an immediate stop may take before the processes are killed. */
    private static final Duration IMMEDIATE_STOP = Duration.ofSeconds(3);

    private final SimulatedNode simulatedNode;
    private final World world;
    private boolean cycled;
    private long cycles;
    private boolean pausedBelief;
    private long pausedUntil = Long.MIN_VALUE / 2;
    private boolean orphaned;
    private boolean becoming;
    private long lostAt = Long.MIN_VALUE / 2;

    SimulatedSupervision(SimulatedNode simulatedNode, World world) {
        this.simulatedNode = simulatedNode;
        this.world = world;
    }

    /** Whether this node is protected at this instant. */
    public boolean protects() {
        if (simulatedNode.watchdog().protects()) {
            return true;
        }
        Duration grace = simulatedNode.server().letsIn() ? GRACE : GRACE.plus(IMMEDIATE_STOP);
        long stoodStill = world.wiring().supervisor()
                ? simulatedNode.machine().frozenUntil()
                : simulatedNode.processStoodStillUntil();
        return isProtecting() && world.now() >= Math.max(lostAt, stoodStill) + grace.toNanos();
    }

    /** Whether an address that clients know is taken away here without a lease: by the agent, by the supervisor, or by its end. */
    public boolean endsAddresses() {
        long since = Math.max(pausedUntil, simulatedNode.machine().frozenUntil());
        return !pausedBelief && world.now() >= since + GRACE.toNanos();
    }

    /** Whether the agent has taken the cluster for paused within that time. */
    public boolean wasPausedWithin(Duration time) {
        return pausedBelief || world.now() - pausedUntil < time.toNanos();
    }

    /** Whether the supervisor has a deadline at which it ends the server. */
    public boolean isArmed() {
        return simulatedNode.supervisor().isArmed();
    }

    /** How many cycles came to their end on this node. */
    public long cycles() {
        return cycles;
    }

    /** Starts anew: the agent ended, began, or stood still together with its machine. */
    void lost() {
        note();
        cycled = false;
        becoming = simulatedNode.server().isBecomingPrimary();
        orphaned = orphaned || becoming;
        note();
    }

    /** The agent takes the cluster for paused from now on, or not any more. Fencing returns only when it can observe its server. */
    void believes(View view) {
        note();
        pausedUntil = pausedBelief ? world.now() : pausedUntil;
        pausedBelief = view.paused() || (pausedBelief && view.postgres() instanceof PostgresState.UnreadableData);
    }

    /** A cycle came to its end. */
    void cycled() {
        note();
        cycles++;
        cycled = true;
        orphaned = orphaned && (becoming || simulatedNode.server().isBecomingPrimary());
        becoming = simulatedNode.server().isBecomingPrimary();
    }

    private void note() {
        if (!isProtecting()) {
            lostAt = world.now();
        }
    }

    private boolean isProtecting() {
        boolean watched = world.wiring().supervisor()
                ? !simulatedNode.isFrozen()
                : cycled && !orphaned && simulatedNode.agentAnswers();
        return watched && !pausedBelief && canBeStoppedInTime();
    }

    private boolean canBeStoppedInTime() {
        return simulatedNode.server().letsIn()
                || simulatedNode.supervisor().isArmed()
                || simulatedNode.agent().flatMap(SimulatedAgent::leadsUntil).isPresent();
    }
}
