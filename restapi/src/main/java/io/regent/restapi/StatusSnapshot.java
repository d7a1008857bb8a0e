package io.regent.restapi;

import io.regent.dcs.MemberState;
import io.regent.dcs.WritesBlocked;
import io.regent.postgres.Stuck;
import io.regent.postgres.VolumeSpace;
import io.regent.postgres.WorkProgress;
import java.util.List;
import java.util.Optional;

/**
 * All that this node says of itself, as published at the end of a step of the agent. Whatever depends on time is given as
 * a deadline and judged when a request comes in, so that a snapshot that nobody replaces turns negative by itself.
 *
 * @param scheduledRestart the restart that waits for its time
 * @param progress of the work that keeps the server away; empty when it runs
 * @param stuck why the standby here does not get on; empty when it does
 * @param problem what is wrong with the server, with work on it that is tried again, or with its settings; empty when nothing is
 * @param log whether the agent's log gets on
 * @param takeovers how this member came to lead
 * @param writesBlocked why clients of the cluster cannot commit, as far as this member knows; empty when they can
 * @param volumes the space on the local volumes
 */
public record StatusSnapshot(
        NodeIdentity node,
        ServerStatus server,
        DcsStatus dcs,
        SettingsInForce settings,
        Heartbeat heartbeat,
        Safeguards safeguards,
        Optional<ScheduledRestart> scheduledRestart,
        Optional<WorkProgress> progress,
        Optional<Stuck> stuck,
        Optional<String> problem,
        LogBacklog log,
        Takeovers takeovers,
        Optional<WritesBlocked> writesBlocked,
        List<VolumeSpace> volumes) {

    /** The same node with another lease, or without one. */
    public StatusSnapshot with(Heartbeat other) {
        return with(server, dcs, other, progress, writesBlocked);
    }

    /** The same node with newer knowledge of the DCS. */
    public StatusSnapshot with(DcsStatus other) {
        return with(server, other, heartbeat, progress, writesBlocked);
    }

    /** Whether the server is known to run on data from before a confirmed restore. */
    public boolean hasMissedRestore() {
        return server.facts()
                .filter(facts -> facts.timeline().isBefore(dcs.oldestValidTimeline()))
                .isPresent();
    }

    /** The same node, further on. */
    public StatusSnapshot with(Optional<WorkProgress> other) {
        return with(server, dcs, heartbeat, other, writesBlocked);
    }

    /**
     * The same node with a report of its primary's crash or hang, if it has no other. Threads of their own notice these two, so they are
     * reported even while the HA loop hangs.
     */
    public StatusSnapshot withServerFault() {
        boolean crashed = server.state().equals(Optional.of(MemberState.CRASHED));
        if (writesBlocked.isPresent()
                || heartbeat.leaderUntil().isEmpty()
                || !settings.wantsPrimary()
                || !(crashed || server.hangs())) {
            return this;
        }
        WritesBlocked fault = crashed
                ? WritesBlocked.stopped(node.name(), MemberState.CRASHED.words())
                : WritesBlocked.postmasterHung(node.name());
        return with(server, dcs, heartbeat, progress, Optional.of(fault));
    }

    /** The same node with another server. */
    public StatusSnapshot with(ServerStatus other) {
        return with(other, dcs, heartbeat, progress, writesBlocked);
    }

    private StatusSnapshot with(
            ServerStatus server,
            DcsStatus dcs,
            Heartbeat heartbeat,
            Optional<WorkProgress> progress,
            Optional<WritesBlocked> writesBlocked) {
        return new StatusSnapshot(
                node,
                server,
                dcs,
                settings,
                heartbeat,
                safeguards,
                scheduledRestart,
                progress,
                stuck,
                problem,
                log,
                takeovers,
                writesBlocked,
                volumes);
    }
}
