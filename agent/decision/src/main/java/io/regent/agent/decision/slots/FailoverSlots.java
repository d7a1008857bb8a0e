package io.regent.agent.decision.slots;

import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.SlotRegistry;
import io.regent.postgres.ReplicationSlot;
import io.regent.postgres.ReplicationSlot.Trait;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SlotSync;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * PostgreSQL's own failover slots, from version 17 on. The primary's agent sets the {@code failover} flag, each standby's worker synchronizes the
 * slots, and {@code synchronized_standby_slots} keeps consumers from getting ahead of the synchronous standbys.
 */
public final class FailoverSlots {

    /**
     * How long the agent keeps trying to set the {@code failover} flag of an active slot. It is limited because each
     * attempt disconnects the slot's consumer.
     */
    static final Duration FLAG_RETRY_LIMIT = Duration.ofSeconds(30);

    private static final int VERSION_NUM_PER_MAJOR = 10_000;

    private FailoverSlots() {}

    static boolean areSupportedBy(ServerFacts facts) {
        return facts.version() >= SlotSync.MIN_VERSION * VERSION_NUM_PER_MAJOR;
    }

    /**
     * The slot synchronization settings that this member's server needs. In a cluster without logical slots, they
     * affect only {@code pg_hba.conf}.
     */
    public static SlotSync configuration(View view) {
        boolean managed = areManaged(view);
        boolean needed = managed
                && (!SlotRegistry.in(view.cluster()).slots().isEmpty()
                        || localSlots(view).stream().anyMatch(ReplicationSlot::isPersistentLogical));
        // Only PostgreSQL's slot sync worker can advance or drop a synchronized slot, so it must run for as long as one
        // is left.
        boolean hasSynced = !view.isPrimary() && localSlots(view).stream().anyMatch(slot -> slot.has(Trait.SYNCED));
        Optional<Boolean> synchronizes = canSynchronize(view)
                ? Optional.of(true).filter(_ -> hasSynced || (needed && LogicalSlots.keepsCopies(view)))
                : Optional.of(false).filter(_ -> hasSynced || needed);
        return new SlotSync(managed, needed, synchronizes);
    }

    private static boolean areManaged(View view) {
        return view.settings().slots().failover() && view.settings().useSlots();
    }

    /**
     * Whether this member can use the slot sync worker, which needs a primary as its upstream. A member with
     * {@code replicatefrom} copies the slot files instead, even while it streams from the primary.
     */
    private static boolean canSynchronize(View view) {
        return view.settings().useSlots()
                && !view.isStandbyCluster()
                && !view.settings().tags().nostream()
                && view.settings().tags().replicatefrom().isEmpty();
    }

    /** Whether the slot sync worker runs on this standby, by the agent's configuration or the user's. */
    static boolean areSynchronized(View view) {
        return configuration(view)
                .syncReplicationSlots()
                .orElseGet(() -> view.settings().slots().userSynchronizes() && canSynchronize(view));
    }

    /** Whether the slot sync worker needs {@code hot_standby_feedback}. It does not start without that setting, not even to drop the last slot. */
    static boolean needFeedback(View view) {
        return configuration(view)
                .syncReplicationSlots()
                .orElseGet(() -> areSynchronized(view)
                        && SlotRegistry.in(view.cluster()).slots().values().stream()
                                .anyMatch(SlotRegistry.Slot::failover));
    }

    /** The synchronized slots that no slot sync worker advances any more. They retain WAL until a restart has made them ordinary copies. */
    static SortedSet<String> noLongerSynchronized(View view, ServerFacts facts) {
        var abandoned = new TreeSet<String>();
        if (!canSynchronize(view)) {
            facts.slots().stream()
                    .filter(slot -> slot.has(Trait.SYNCED) && !slot.has(Trait.TEMPORARY))
                    .forEach(slot -> abandoned.add(slot.name()));
        }
        return abandoned;
    }

    /** The slots of this primary that get the {@code failover} flag now, including permanent slots that it has yet to create. */
    static SortedSet<String> needingFailoverFlag(View view, ServerFacts facts) {
        var names = new TreeSet<String>();
        if (setsFlags(view, facts) && !SlotUse.areAllKept(view)) {
            names.addAll(view.settings().slots().logical().keySet());
            facts.slots().forEach(slot -> {
                boolean isDue = SlotUse.pendingFor(slot.name(), view).compareTo(IncompleteSlots.FLAG_DELAY) >= 0;
                if (isDue && willGetFailoverFlag(slot, view, facts)) {
                    names.add(slot.name());
                } else {
                    names.remove(slot.name());
                }
            });
        }
        return names;
    }

    /** Whether the slot lacks the {@code failover} flag and is going to get it. The flag of an active slot can be set only by disconnecting its consumer. */
    static boolean willGetFailoverFlag(ReplicationSlot slot, View view, ServerFacts facts) {
        // The first attempt is made in a later HA cycle than the one that finds the slot.
        Duration limit = FLAG_RETRY_LIMIT.plus(view.settings().loopWait());
        boolean keepsFailing = SlotUse.pendingFor(slot.name(), view).compareTo(limit) >= 0;
        return lacksFlag(slot, view, facts)
                && !slot.has(Trait.MAY_NOT_RECONNECT)
                && !(keepsFailing && slot.has(Trait.ACTIVE));
    }

    private static boolean lacksFlag(ReplicationSlot slot, View view, ServerFacts facts) {
        return setsFlags(view, facts)
                && slot.isUsable()
                && !slot.has(Trait.FAILOVER)
                && !view.settings().slots().ignores(slot)
                && !UnprovenSlots.held(view).containsKey(slot.name());
    }

    private static boolean setsFlags(View view, ServerFacts facts) {
        return areManaged(view) && facts.role() == Role.PRIMARY && areSupportedBy(facts) && !view.isStandbyCluster();
    }

    /** The slots of this primary that lack the {@code failover} flag, or that a standby has yet to synchronize. */
    static SortedSet<String> pendingOnPrimary(View view, ServerFacts facts) {
        var pending = new TreeSet<String>();
        facts.slots().stream()
                .filter(slot -> lacksFlag(slot, view, facts) || isMissingOnStandby(slot, view))
                .forEach(slot -> pending.add(slot.name()));
        return pending;
    }

    private static boolean isMissingOnStandby(ReplicationSlot slot, View view) {
        return slot.has(Trait.FAILOVER)
                && view.cluster().members().stream()
                        .filter(member -> member.isStreaming() && member.tags().keepsSlotCopies())
                        .map(Member::data)
                        .flatMap(data -> data.logicalSlots().stream())
                        .anyMatch(usable -> !usable.contains(slot.name()));
    }

    /**
     * Whether the agent should speed up slot synchronization. A new slot becomes usable on a standby only after its consumer has confirmed a snapshot
     * record, which an idle primary does not write. An idle slot sync worker also sleeps for up to 30 s.
     */
    public static boolean needSyncSpeedup(View view, ServerFacts facts) {
        if (!areSupportedBy(facts)) {
            return false;
        }
        if (facts.role() == Role.PRIMARY) {
            return facts.slots().stream()
                    .anyMatch(slot -> slot.has(Trait.ACTIVE)
                            && isMissingOnStandby(slot, view)
                            && SlotUse.pendingFor(slot.name(), view).compareTo(SlotCopying.CONNECTED_SYNC_TIMEOUT) < 0);
        }
        SlotRegistry registry = SlotRegistry.in(view.cluster());
        var wanted = new TreeSet<>(registry.slots().keySet());
        wanted.removeIf(name -> !isListed(name, registry));
        var present = new TreeSet<String>();
        facts.slots().stream()
                .filter(slot -> slot.has(Trait.SYNCED) && slot.isUsable() && !LogicalSlots.isOutdated(slot, registry))
                .forEach(slot -> present.add(slot.name()));
        return areSynchronized(view) && !wanted.equals(present);
    }

    /** Whether the primary has a valid failover slot of this name. */
    static boolean isListed(String name, SlotRegistry registry) {
        return Optional.ofNullable(registry.slots().get(name))
                .filter(slot -> slot.failover() && slot.invalidated().isEmpty())
                .isPresent();
    }

    private static List<ReplicationSlot> localSlots(View view) {
        return view.facts().map(ServerFacts::slots).orElse(List.of());
    }
}
