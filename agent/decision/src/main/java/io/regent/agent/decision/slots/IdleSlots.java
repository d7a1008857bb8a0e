package io.regent.agent.decision.slots;

import io.regent.agent.view.View;
import io.regent.postgres.ReplicationSlot;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SlotName;

/**
 * Replication slots that nobody reads from and that fill the disk with log. Measured against the space that is left, so that
 * a slot may keep much where there is much, and no server ever stops for one of ours.
 */
final class IdleSlots {

    private IdleSlots() {}

    /** Whether a member's slot must let go of the log, because it keeps more than the disk has left. Others are their owners' business. */
    static boolean exhaustsDisk(ReplicationSlot slot, View view, ServerFacts facts) {
        return isOfMember(slot, view)
                && view.vitals()
                        .spaceForLog()
                        .filter(free -> kept(slot, facts) > free)
                        .isPresent();
    }

    static long kept(ReplicationSlot slot, ServerFacts facts) {
        return slot.restartLsn()
                .map(oldest -> oldest.bytesBehind(facts.position().lsn()))
                .orElse(0L);
    }

    static boolean isOfMember(ReplicationSlot slot, View view) {
        boolean away = view.memory().slots().seen().containsKey(slot.name());
        boolean there = view.cluster().members().stream()
                .anyMatch(member -> SlotName.of(member.name().value()).equals(slot.name()));
        return slot.physical()
                && (away || there)
                && !view.settings().slots().permanent().contains(slot.name());
    }
}
