package io.regent.agent.decision.slots;

import io.regent.agent.view.View;
import io.regent.postgres.ReplayProgress;
import io.regent.postgres.ReplicationSlot;
import io.regent.postgres.ReplicationSlot.Trait;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.wal.Lsn;

/**
 * Finds the inactive member slots whose retained WAL threatens to fill the disk. The limit is relative to the free space, so a slot may retain much
 * WAL on a large disk, but releases it before it stops the server.
 */
final class IdleSlots {

    private IdleSlots() {}

    /**
     * Whether a member's slot is dropped because it retains more WAL than the WAL volume has free space. Other slots belong to the user, and are not
     * dropped for this reason. A standby advances the slot instead, as it does in every HA cycle anyway.
     */
    static boolean exhaustsDisk(ReplicationSlot slot, View view, ServerFacts facts) {
        return isOfMember(slot, view)
                && (facts.role() == Role.PRIMARY || facts.version() < LogicalSlots.SLOT_ADVANCE_VERSION)
                && exceedsFreeSpace(retainedBytes(slot, facts), view);
    }

    /**
     * The LSN to which a physical slot is advanced. That is {@code usualTarget}, unless a member's inactive slot would
     * then still retain more WAL than there is free space; in that case it is the end of this server's WAL. Dropping
     * and recreating the slot would not be enough. A new slot begins at the last checkpoint, so it could exceed the
     * free space at once, and be recreated in every HA cycle.
     */
    static Lsn targetWithinDisk(String name, Lsn usualTarget, View view, ServerFacts facts) {
        Lsn end = facts.replay().map(ReplayProgress::replayed).orElse(facts.flushed());
        boolean releases = facts.version() >= LogicalSlots.SLOT_ADVANCE_VERSION
                && !SlotUse.areAllKept(view)
                && facts.slots().stream()
                        .filter(slot -> slot.name().equals(name) && !slot.has(Trait.ACTIVE) && isOfMember(slot, view))
                        .flatMap(slot -> slot.restartLsn().stream())
                        .anyMatch(oldest ->
                                exceedsFreeSpace(oldest.max(usualTarget).bytesBehind(end), view));
        return releases ? end : usualTarget;
    }

    private static boolean exceedsFreeSpace(long bytes, View view) {
        return view.health().freeWalBytes().filter(free -> bytes > free).isPresent();
    }

    static long retainedBytes(ReplicationSlot slot, ServerFacts facts) {
        return slot.restartLsn()
                .map(oldest -> oldest.bytesBehind(facts.position().lsn()))
                .orElse(0L);
    }

    static boolean isOfMember(ReplicationSlot slot, View view) {
        boolean remembered = view.memory().slots().seen().containsKey(slot.name());
        boolean registered = WantedSlots.ownerOf(slot.name(), view).isPresent();
        return slot.physical()
                && (remembered || registered)
                && !view.settings().slots().permanent().contains(slot.name());
    }
}
