package io.regent.agent.decision.slots;

import io.regent.agent.view.View;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ReplicationSlot;
import io.regent.postgres.ReplicationSlot.Trait;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SlotName;
import io.regent.postgres.wal.ByteCount;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Replication slots that nobody reads from and that fill the disk with log. Measured against the space that is left, so that
 * a slot may keep much where there is much, and no server ever stops for one of ours.
 */
public final class IdleSlots {

    /** An operator is told when a slot keeps more than this part of what is free. */
    private static final int PART_TO_TELL = 4;

    private IdleSlots() {}

    /** What an operator should know, a sentence by each slot's name. */
    public static SortedMap<String, String> concerns(View view) {
        if (!(view.postgres() instanceof PostgresState.Running(ServerFacts facts))) {
            return Collections.emptySortedMap();
        }
        var concerns = new TreeMap<String, String>();
        facts.slots().stream()
                .filter(slot -> !slot.has(Trait.ACTIVE))
                .forEach(slot -> concern(slot, view, facts).ifPresent(text -> concerns.put(slot.name(), text)));
        return concerns;
    }

    private static Optional<String> concern(ReplicationSlot slot, View view, ServerFacts facts) {
        if (slot.has(Trait.LOST)) {
            return Optional.of("is invalidated: its WAL was removed, so its consumer may have to be reinitialized");
        }
        long kept = kept(slot, facts);
        return view.vitals()
                .spaceForLog()
                .filter(free -> kept > free / PART_TO_TELL)
                .map(free -> "is inactive and retains %s of WAL, with %s left on the disk; %s"
                        .formatted(ByteCount.words(kept), ByteCount.words(free), prospect(slot, view)));
    }

    private static String prospect(ReplicationSlot slot, View view) {
        if (!isOfMember(slot, view)) {
            return "if it is not needed, drop it with pg_drop_replication_slot()";
        }
        return view.paused()
                ? "the disk can fill up while the cluster is paused: run regentctl resume, or drop the slot"
                : "Regent frees this WAL when it exceeds the free space; the member then needs the WAL archive or regentctl reinit";
    }

    /** Whether a member's slot must let go of the log, because it keeps more than the disk has left. Others are their owners' business. */
    static boolean exhaustsDisk(ReplicationSlot slot, View view, ServerFacts facts) {
        return isOfMember(slot, view)
                && view.vitals()
                        .spaceForLog()
                        .filter(free -> kept(slot, facts) > free)
                        .isPresent();
    }

    private static long kept(ReplicationSlot slot, ServerFacts facts) {
        return slot.restartLsn()
                .map(oldest -> oldest.bytesBehind(facts.position().lsn()))
                .orElse(0L);
    }

    private static boolean isOfMember(ReplicationSlot slot, View view) {
        boolean away = view.memory().slots().seen().containsKey(slot.name());
        boolean there = view.cluster().members().stream()
                .anyMatch(member -> SlotName.of(member.name().value()).equals(slot.name()));
        return slot.physical()
                && (away || there)
                && !view.settings().slots().permanent().contains(slot.name());
    }
}
