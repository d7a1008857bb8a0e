package io.regent.ctl.command;

import io.regent.ctl.session.Terminal;
import io.regent.dcs.Cluster;
import io.regent.postgres.SlotName;
import java.util.Set;
import java.util.stream.Collectors;

/** Members without a key in the DCS whose replication slot the leader still retains. An operation cannot reach them, and they may return. */
final class AbsentMembers {

    private AbsentMembers() {}

    /**
     * Names them, before the operator is asked.
     *
     * @param consequence what the operation means for such a member
     */
    static void warn(Cluster cluster, Terminal terminal, String consequence) {
        Set<String> present = cluster.members().stream()
                .map(member -> SlotName.of(member.name().value()))
                .collect(Collectors.toSet());
        cluster.status().retainSlots().stream()
                .filter(slot -> !present.contains(slot))
                .forEach(slot -> terminal.warn(
                        "The member with the replication slot %s is absent. %s".formatted(slot, consequence)));
    }
}
