package io.regent.agent.view;

import io.regent.dcs.MemberName;
import java.util.List;

/**
 * A standby cannot connect to the leader's PostgreSQL port, although the leader's agent reports a running primary.
 *
 * @param open the other members to whose PostgreSQL it can connect
 */
public record BlockedPort(MemberName leader, List<MemberName> open) {

    public BlockedPort {
        open = List.copyOf(open);
    }
}
