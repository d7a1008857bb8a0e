package io.regent.agent.view;

import io.regent.dcs.MemberName;
import java.util.List;

/**
 * During an outage of the leader, a write to this member's disk and a new session have just worked.
 *
 * @param canFollow the standbys whose agents answer, and from which this member could replicate
 * @param closedPorts of a leader that refuses sessions: its only standby, if that PostgreSQL port is unreachable
 * @param reachedByWitness of the only standby: a witness can connect to it, and cannot connect to the leader if this standby cannot
 */
public record Readiness(
        MemberName leader, List<MemberName> canFollow, List<MemberName> closedPorts, boolean reachedByWitness) {

    public Readiness {
        canFollow = List.copyOf(canFollow);
        closedPorts = List.copyOf(closedPorts);
    }
}
