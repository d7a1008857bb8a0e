package io.regent.agent.decision.slots;

import io.regent.agent.view.Lease;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.SlotRegistry;
import io.regent.postgres.ReplicationSlot;
import io.regent.postgres.ReplicationSlot.Trait;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds the inactive slots that must be dropped because they retain WAL or dead rows for no consumer, or block slot synchronization. */
final class HarmfulSlots {

    private HarmfulSlots() {}

    static SortedSet<String> of(View view, ServerFacts facts) {
        var harmful = new TreeSet<String>();
        facts.slots().stream()
                .filter(slot -> !slot.has(Trait.ACTIVE))
                .filter(slot -> slot.physical()
                        ? holdsStaleXmin(slot, view, facts) || IdleSlots.exhaustsDisk(slot, view, facts)
                        : isAbandoned(slot, view) || isObsoleteCopy(slot, view, facts))
                .forEach(slot -> harmful.add(slot.name()));
        return harmful;
    }

    /**
     * Whether a physical slot has an {@code xmin} that no standby will advance. Such an {@code xmin} remains from the time when a standby streamed
     * through the slot, and would hold back vacuum indefinitely. This applies to the slot of a member that streams from another server and, on a
     * standby, to any slot that belongs to no member.
     */
    private static boolean holdsStaleXmin(ReplicationSlot slot, View view, ServerFacts facts) {
        if (!slot.has(Trait.HOLDS_XMIN)) {
            return false;
        }
        Optional<Member> owner = WantedSlots.ownerOf(slot.name(), view);
        boolean standby = facts.role() == Role.STANDBY;
        return owner.map(member ->
                        standby ? !WantedSlots.streamsFromMe(member, view) : WantedSlots.streamsElsewhere(member, view))
                .orElse(standby);
    }

    /**
     * Whether a logical slot that this member does not have to keep has been unused for {@code member_slots_ttl}. Until
     * then its consumer may return. With Regent's defaults, a slot that this member has never had to keep is left to its owner.
     */
    private static boolean isAbandoned(ReplicationSlot slot, View view) {
        return Optional.ofNullable(view.memory().slots().idle().get(slot.name()))
                .filter(_ -> slot.has(Trait.MANAGED) || !WantedSlots.keepsForeignSlots(view))
                .filter(since -> !view.isWithin(since, view.settings().memberSlotsTtl()))
                .isPresent();
    }

    /**
     * Whether a standby's copy of a logical slot is to be dropped at once, because the leader has dropped the slot or
     * the copy blocks the slot sync worker. False until this member streams from another leader: before that it may
     * become the primary again, and its copy may be the only one.
     */
    private static boolean isObsoleteCopy(ReplicationSlot slot, View view, ServerFacts facts) {
        boolean blocksWorker = slot.has(Trait.BLOCKS_SLOT_SYNC)
                && (slot.has(Trait.SYNCED_BY_POSTGRES)
                        || FailoverSlots.isListed(slot.name(), SlotRegistry.in(view.cluster())));
        return view.lease() instanceof Lease.HeldByOther
                && facts.isStreaming()
                && (blocksWorker || LogicalSlots.dropped(view).contains(slot.name()));
    }
}
