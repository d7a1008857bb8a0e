package io.regent.agent.decision.slots;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.Lease;
import io.regent.agent.view.SlotMemory;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.RemovedMembers;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ReplicationSlot;
import io.regent.postgres.ReplicationSlot.Trait;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SlotName;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Tracks when replication slots were last needed, used and copied, from one HA cycle to the next. */
public final class SlotUse {

    /** The minimum time between two attempts to copy the same slot, because each attempt restarts the standby. */
    static final Duration MIN_COPY_INTERVAL = Duration.ofMinutes(2);

    private SlotUse() {}

    /** The state of the slots to remember for the next HA cycle. */
    public static SlotMemory after(View view, Decision decision) {
        return new SlotMemory(
                lastNeededAt(view),
                idleSince(view),
                lastCopiedAt(view, decision),
                pendingSince(view),
                SlotCopying.ahead(view),
                NextRegistry.asStandby(view));
    }

    /** Whether the last attempt to copy logical slots has just been postponed. */
    public static boolean wasCopyPostponed(View view) {
        return view.work() instanceof BackgroundWork.NotReady(Task task, String _) && task == Task.COPY_SLOTS;
    }

    /** While the cluster is paused or in a write hold, no slot is dropped and no idle time is counted. A write hold keeps consumers from connecting. */
    static boolean areAllKept(View view) {
        return view.paused() || view.hasWriteHold();
    }

    /** Whether the copy of a slot may be tried now. */
    static boolean mayCopy(String slot, View view) {
        return !lastCopiedAt(view).containsKey(slot);
    }

    /** For how long the slot has not been ready for a failover; zero unless an earlier HA cycle has seen that. */
    static Duration pendingFor(String slot, View view) {
        return Duration.ofNanos(view.now() - view.memory().slots().pending().getOrDefault(slot, view.now()));
    }

    /** Since when each logical slot has not been ready for a failover. The time is reset during a pause or write hold, and by a change of leader. */
    private static SortedMap<String, Long> pendingSince(View view) {
        var pending = new TreeMap<String, Long>();
        if (view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                && !areAllKept(view)
                && !view.leaderChanged()) {
            SortedMap<String, Long> before = view.memory().slots().pending();
            (facts.role() == Role.PRIMARY
                            ? FailoverSlots.pendingOnPrimary(view, facts)
                            : SlotCopying.pending(view, facts))
                    .forEach(slot -> pending.put(slot, before.getOrDefault(slot, view.now())));
        }
        return pending;
    }

    /** When each member's slot was last needed, by slot name. A slot is omitted after {@code member_slots_ttl}. */
    public static SortedMap<String, Long> lastNeededAt(View view) {
        var seen = new TreeMap<>(view.memory().slots().seen());
        view.cluster().status().retainSlots().forEach(slot -> seen.putIfAbsent(slot, view.now()));
        RemovedMembers.in(view.cluster()).names().forEach(name -> seen.remove(SlotName.of(name.value())));
        view.cluster().members().forEach(member -> {
            String slot = SlotName.of(member.name().value());
            if (member.tags().nostream()) {
                seen.remove(slot);
            } else {
                seen.put(slot, view.now());
            }
        });
        if (areAllKept(view) || beginsToLead(view)) {
            seen.replaceAll((slot, at) -> view.now());
        }
        long oldest = view.now() - view.settings().memberSlotsTtl().toNanos();
        seen.values().removeIf(at -> at < oldest);
        return seen;
    }

    private static boolean beginsToLead(View view) {
        return view.lease() instanceof Lease.Held && !view.lastLeader().equals(Optional.of(view.me()));
    }

    private static SortedMap<String, Long> idleSince(View view) {
        SortedMap<String, Long> before = view.memory().slots().idle();
        if (!(view.postgres() instanceof PostgresState.Running(ServerFacts facts))) {
            return before;
        }
        var idle = new TreeMap<String, Long>();
        if (facts.role() == Role.PRIMARY && view.settings().slots().failover()) {
            return idle;
        }
        facts.slots().stream()
                .filter(slot -> !slot.physical() && !slot.has(Trait.ACTIVE))
                .map(ReplicationSlot::name)
                .filter(name -> !LogicalSlots.slotsToKeep(view).containsKey(name))
                .forEach(name -> idle.put(name, areAllKept(view) ? view.now() : before.getOrDefault(name, view.now())));
        return idle;
    }

    private static SortedMap<String, Long> lastCopiedAt(View view, Decision decision) {
        SortedMap<String, Long> copied = lastCopiedAt(view);
        if (decision.action() instanceof Action.CopySlots copy) {
            copy.slots().forEach(slot -> copied.put(slot, view.now()));
        }
        return copied;
    }

    /**
     * The time of the last attempt to copy each slot, for the slots that must not be copied again yet. A postponed
     * attempt does not count: it has not restarted the standby, so it may be repeated in the next HA cycle.
     */
    private static SortedMap<String, Long> lastCopiedAt(View view) {
        var copied = new TreeMap<>(view.memory().slots().copied());
        copied.values().removeIf(at -> view.now() - at >= MIN_COPY_INTERVAL.toNanos() || mayHaveLostCopies(view));
        // A slot that is created again with the same name may be copied at once.
        LogicalSlots.dropped(view).forEach(copied::remove);
        if (wasCopyPostponed(view) && view.postgres() instanceof PostgresState.Running(ServerFacts facts)) {
            copied.keySet()
                    .retainAll(facts.slots().stream()
                            .filter(slot -> !slot.has(Trait.TEMPORARY))
                            .map(ReplicationSlot::name)
                            .toList());
        }
        return copied;
    }

    /** Whether a clone, a rewind or a change of leader has just happened. These can remove valid copies, so the next copy is not delayed like a retry. */
    private static boolean mayHaveLostCopies(View view) {
        return view.leaderChanged() || view.hasSucceeded(Task.CLONE, Task.REWIND);
    }
}
