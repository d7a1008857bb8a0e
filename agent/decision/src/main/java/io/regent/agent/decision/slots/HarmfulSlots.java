package io.regent.agent.decision.slots;

import io.regent.agent.view.Lease;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.SlotRegistry;
import io.regent.postgres.ReplayProgress;
import io.regent.postgres.ReplicationSlot;
import io.regent.postgres.ReplicationSlot.Trait;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SlotName;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Slots that nobody uses and that do harm while they are there. */
final class HarmfulSlots {

    private HarmfulSlots() {}

    static SortedSet<String> of(View view, ServerFacts facts) {
        var harmful = new TreeSet<String>();
        facts.slots().stream()
                .filter(slot -> !slot.has(Trait.ACTIVE))
                .filter(slot -> slot.physical()
                        ? holdsRowsForNobody(slot, view, facts) || IdleSlots.exhaustsDisk(slot, view, facts)
                        : isAbandoned(slot, view) || isObsoleteCopy(slot, view, facts))
                .forEach(slot -> harmful.add(slot.name()));
        return harmful;
    }

    /**
     * A mere copy of a slot knows of rows only from the time when it was more than a copy, and keeps them for ever: a member's slot where
     * the member does not stream from, and on a standby any other.
     */
    private static boolean holdsRowsForNobody(ReplicationSlot slot, View view, ServerFacts facts) {
        if (!slot.has(Trait.HOLDS_ROWS)) {
            return false;
        }
        Optional<Member> owner = view.cluster().members().stream()
                .filter(member -> SlotName.of(member.name().value()).equals(slot.name()))
                .findFirst();
        boolean standby = facts.role() == Role.STANDBY;
        return owner.map(member ->
                        standby ? !WantedSlots.streamsFromMe(member, view) : WantedSlots.streamsElsewhere(member, view))
                .orElse(standby);
    }

    /** A logical slot that this member need not keep goes after {@code member_slots_ttl} without use: until then its consumer may only be away. */
    private static boolean isAbandoned(ReplicationSlot slot, View view) {
        return Optional.ofNullable(view.memory().slots().idle().get(slot.name()))
                .filter(since ->
                        view.now() - since >= view.settings().memberSlotsTtl().toNanos())
                .isPresent();
    }

    /**
     * A standby's copy goes at once if the leader has dropped the slot, or if it blocks the synchronization worker. Until this member streams from
     * another, it may become the primary again, and its copy may be the only one.
     */
    private static boolean isObsoleteCopy(ReplicationSlot slot, View view, ServerFacts facts) {
        boolean blocksWorker = slot.has(Trait.IN_THE_WAY)
                && (slot.has(Trait.LEFT_TO_SERVER)
                        || FailoverSlots.isListed(slot.name(), SlotRegistry.in(view.cluster())));
        return view.lease() instanceof Lease.Theirs
                && facts.replay().filter(ReplayProgress::streaming).isPresent()
                && (blocksWorker || LogicalSlots.dropped(view).contains(slot.name()));
    }
}
