package io.regent.agent.decision.slots;

import io.regent.agent.view.FailsafeVotes;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Settings;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.Safeguard;
import io.regent.dcs.operation.UpgradeRecord;
import io.regent.postgres.PostgresState.Running;
import io.regent.postgres.ReplayProgress;
import io.regent.postgres.ReplicationSlot.Trait;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SlotName;
import io.regent.postgres.SlotPlan;
import io.regent.postgres.wal.Lsn;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The replication slots that this member's server should have. */
public final class WantedSlots {

    private WantedSlots() {}

    public static SlotPlan of(View view, ServerFacts facts) {
        var logical = new TreeMap<String, SlotPlan.Logical>();
        LogicalSlots.slotsToKeep(view).forEach((slot, decoder) -> {
            if (facts.role() != Role.PRIMARY || mayCreate(slot, view, facts)) {
                logical.put(slot, new SlotPlan.Logical(decoder, logicalSlotTargetLsn(view, facts, slot)));
            }
        });
        var physical = new TreeMap<String, Lsn>();
        physical(view, facts).stream()
                .filter(slot -> !logical.containsKey(slot))
                .forEach(slot -> physical.put(
                        slot, IdleSlots.targetWithinDisk(slot, physicalSlotTargetLsn(view, facts, slot), view, facts)));
        boolean primary = facts.role() == Role.PRIMARY;
        return new SlotPlan(
                physical,
                logical,
                primary,
                FailoverSlots.needingFailoverFlag(view, facts),
                HarmfulSlots.of(view, facts),
                !SlotUse.areAllKept(view),
                keepsForeignSlots(view));
    }

    /** Whether only those slots are dropped that the agent maintains, or has maintained. */
    static boolean keepsForeignSlots(View view) {
        return view.settings().defaults().has(Safeguard.KEEP_FOREIGN_SLOTS);
    }

    /**
     * Whether the primary may create this logical slot; it creates only permanent slots. With
     * {@code regent.logical_slot_failover} it leaves a lost or invalidated slot to the operator, because the consumer
     * of a recreated slot would not notice that changes are missing.
     */
    private static boolean mayCreate(String slot, View view, ServerFacts facts) {
        Settings.Slots settings = view.settings().slots();
        if (!settings.logical().containsKey(slot)) {
            return false;
        }
        return !settings.failover()
                || (!NextRegistry.of(view, facts).gaps().containsKey(slot)
                        && facts.slots().stream()
                                .noneMatch(present -> present.name().equals(slot) && present.has(Trait.LOST)));
    }

    /**
     * The physical slots that this server should have. Every member that can be promoted keeps the permanent slots and a slot for every other member,
     * so that a new leader still has the WAL that the others need. If slot copies are disabled or unsupported, a member's slot exists only on its
     * upstream.
     */
    private static Set<String> physical(View view, ServerFacts facts) {
        var wanted = new TreeSet<String>();
        if (!view.settings().useSlots()) {
            return wanted;
        }
        boolean leads = view.lease() instanceof Lease.Held;
        boolean mayLead = leads
                || (view.settings().tags().keepsSlotCopies() && facts.version() >= LogicalSlots.SLOT_ADVANCE_VERSION);
        view.cluster().members().stream()
                .filter(member -> !member.tags().nostream())
                .filter(member -> isKept(member, view, leads, mayLead))
                .map(member -> SlotName.of(member.name().value()))
                .forEach(wanted::add);
        if (mayLead) {
            wanted.addAll(view.settings().slots().permanent());
            wanted.addAll(ofAbsentMembers(view));
        }
        wanted.remove(SlotName.of(view.me().value()));
        // A major upgrade keeps one standby stopped for a rollback. Its slot would retain all WAL until the upgrade is
        // finished.
        UpgradeRecord.in(view.cluster()).rollbackStandby().ifPresent(kept -> wanted.remove(SlotName.of(kept.value())));
        return wanted;
    }

    private static Set<String> ofAbsentMembers(View view) {
        var absent = new TreeSet<String>();
        if (!view.settings().memberSlotsTtl().isZero()) {
            absent.addAll(view.memory().slots().seen().keySet());
            absent.addAll(view.cluster().status().retainSlots());
        }
        view.cluster()
                .members()
                .forEach(member -> absent.remove(SlotName.of(member.name().value())));
        return absent;
    }

    /**
     * Whether every member that can be promoted keeps copies of the other members' slots. That requires PostgreSQL 11, which can advance the copies,
     * and a {@code member_slots_ttl} above zero.
     */
    public static boolean areCopied(View view) {
        boolean tooOld = view.postgres() instanceof Running(ServerFacts facts)
                && facts.version() < LogicalSlots.SLOT_ADVANCE_VERSION;
        return !tooOld && !view.settings().memberSlotsTtl().isZero();
    }

    /** The LSN to which a copy of a logical slot is advanced: that of the leader's slot, but not beyond this server's replay LSN. */
    private static Lsn logicalSlotTargetLsn(View view, ServerFacts facts, String slot) {
        Lsn published = view.cluster().status().slots().getOrDefault(slot, Lsn.NONE);
        Lsn replayed = facts.replay().map(ReplayProgress::replayed).orElse(Lsn.NONE);
        return published.isAfter(replayed) ? replayed : published;
    }

    private static boolean isKept(Member member, View view, boolean leads, boolean mayLead) {
        return (mayLead && areCopied(view))
                || streamsFromMe(member, view)
                || (leads && !streamsElsewhere(member, view));
    }

    static boolean streamsFromMe(Member member, View view) {
        return member.tags().replicatefrom().filter(view.me()::equals).isPresent();
    }

    /** The member whose physical slot has this name. */
    static Optional<Member> ownerOf(String slot, View view) {
        return view.cluster().members().stream()
                .filter(member -> SlotName.of(member.name().value()).equals(slot))
                .findFirst();
    }

    /** Whether the member's {@code replicatefrom} tag names a running member other than this one. */
    static boolean streamsElsewhere(Member member, View view) {
        return member.tags()
                .replicatefrom()
                .filter(upstream -> !upstream.equals(view.me()))
                .flatMap(view.cluster()::member)
                .filter(Member::isRunning)
                .isPresent();
    }

    /**
     * The LSN to which a copy of a physical slot is advanced, or {@code Lsn.NONE} to leave it unchanged. That is normally the published LSN of the
     * leader's slot. The member's own LSN counts if the leader publishes none, or if the member is a cascading standby, whose slot on the leader is
     * only a copy too. In failsafe mode that LSN comes from the failsafe check. The result is never beyond this server's own WAL. Before PostgreSQL
     * 11, only its consumer can advance a slot.
     */
    private static Lsn physicalSlotTargetLsn(View view, ServerFacts facts, String slot) {
        Optional<Member> owner = ownerOf(slot, view);
        boolean cascades = owner.filter(member -> streamsElsewhere(member, view)
                        || (streamsFromMe(member, view) && !view.cluster().isLedBy(view.me())))
                .isPresent();
        boolean primary = facts.role() == Role.PRIMARY;
        if ((primary && !cascades) || facts.version() < LogicalSlots.SLOT_ADVANCE_VERSION) {
            return Lsn.NONE;
        }
        Lsn published = view.cluster().status().slots().getOrDefault(slot, Lsn.NONE);
        Lsn ownerLsn = owner.filter(member -> cascades || published.equals(Lsn.NONE))
                .flatMap(member -> memberLsn(member, view))
                .orElse(Lsn.NONE);
        Lsn wanted = primary ? ownerLsn : published.max(ownerLsn);
        Lsn end = facts.replay().map(ReplayProgress::replayed).orElse(facts.flushed());
        if (!wanted.isAfter(end)) {
            return wanted;
        }
        // A delayed standby is always behind the leader's slots, and would retain all WAL if it waited to reach them.
        return primary ? Lsn.NONE : end;
    }

    private static Optional<Lsn> memberLsn(Member member, View view) {
        Optional<Lsn> reported = view.answers().votes() instanceof FailsafeVotes.Accepted(var _, var lsns)
                ? Optional.ofNullable(lsns.get(member.name()))
                : Optional.empty();
        return reported.or(member::walLsn);
    }
}
