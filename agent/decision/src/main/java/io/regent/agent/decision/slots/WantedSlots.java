package io.regent.agent.decision.slots;

import io.regent.agent.view.FailsafeVotes;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Settings;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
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
        LogicalSlots.kept(view).forEach((slot, decoder) -> {
            if (facts.role() != Role.PRIMARY || mayCreate(slot, view, facts)) {
                logical.put(slot, new SlotPlan.Logical(decoder, confirmed(view, facts, slot)));
            }
        });
        var physical = new TreeMap<String, Lsn>();
        physical(view, facts).stream()
                .filter(slot -> !logical.containsKey(slot))
                .forEach(slot -> physical.put(slot, position(view, facts, slot)));
        boolean primary = facts.role() == Role.PRIMARY;
        return new SlotPlan(
                physical,
                logical,
                primary,
                FailoverSlots.toFlag(view, facts),
                HarmfulSlots.of(view, facts),
                !SlotUse.areAllKept(view));
    }

    /**
     * A primary creates only permanent slots. With {@code regent.logical_slot_failover} it waits for an operator where a new slot would hide from
     * its consumer that changes are missing.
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
     * Every member that may lead keeps a slot for every other, so that a new leader still has the log that the others need, and the slots that are there for good. Where there are no copies, nobody keeps one but who is streamed from.
     */
    private static Set<String> physical(View view, ServerFacts facts) {
        var wanted = new TreeSet<String>();
        if (!view.settings().useSlots()) {
            return wanted;
        }
        boolean leads = view.lease() instanceof Lease.Mine;
        boolean mayLead =
                leads || (view.settings().tags().keepsSlotCopies() && facts.version() >= LogicalSlots.COPIES_MOVE);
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
        // the standby that a major upgrade keeps stopped would retain all WAL until the upgrade is finished
        UpgradeRecord.in(view.cluster()).kept().ifPresent(kept -> wanted.remove(SlotName.of(kept.value())));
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
     * Whether all that may lead keep the slots of the others, and not only who is streamed from: the copies must be kept in step, for
     * which PostgreSQL 11 is needed, and {@code member_slots_ttl} must not be zero.
     */
    public static boolean areCopied(View view) {
        boolean tooOld =
                view.postgres() instanceof Running(ServerFacts facts) && facts.version() < LogicalSlots.COPIES_MOVE;
        return !tooOld && !view.settings().memberSlotsTtl().isZero();
    }

    /** Where the leader's slot is, or as far towards it as this server has come itself. */
    private static Lsn confirmed(View view, ServerFacts facts, String slot) {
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

    /** Whether it streams from another member than this one, and than the leader for want of a better one. */
    static boolean streamsElsewhere(Member member, View view) {
        return member.tags()
                .replicatefrom()
                .filter(upstream -> !upstream.equals(view.me()))
                .flatMap(view.cluster()::member)
                .filter(Member::isRunning)
                .isPresent();
    }

    /**
     * Up to where a mere copy of a slot may let the log go: to where the leader's slot is, and a slot of which the leader does not tell, or
     * has but a copy itself, to where its member is, which it tells itself in failsafe mode. Never past what this server has itself.
     * Before PostgreSQL 11 nobody but its reader can move a slot.
     */
    private static Lsn position(View view, ServerFacts facts, String slot) {
        Optional<Member> owner = view.cluster().members().stream()
                .filter(member -> SlotName.of(member.name().value()).equals(slot))
                .findFirst();
        boolean cascades = owner.filter(member -> streamsElsewhere(member, view)
                        || (streamsFromMe(member, view) && !view.cluster().isLedBy(view.me())))
                .isPresent();
        boolean primary = facts.role() == Role.PRIMARY;
        if ((primary && !cascades) || facts.version() < LogicalSlots.COPIES_MOVE) {
            return Lsn.NONE;
        }
        Lsn published = view.cluster().status().slots().getOrDefault(slot, Lsn.NONE);
        Lsn reached = owner.filter(member -> cascades || published.equals(Lsn.NONE))
                .flatMap(member -> reached(member, view))
                .orElse(Lsn.NONE);
        Lsn wanted = primary ? reached : published.max(reached);
        Lsn end = facts.replay().map(ReplayProgress::replayed).orElse(facts.flushed());
        if (!wanted.isAfter(end)) {
            return wanted;
        }
        // A delayed standby is always behind the leader's slots, and would retain all WAL if it waited to reach them.
        return primary ? Lsn.NONE : end;
    }

    private static Optional<Lsn> reached(Member member, View view) {
        Optional<Lsn> told = view.answers().votes() instanceof FailsafeVotes.Accepted(var _, var positions)
                ? Optional.ofNullable(positions.get(member.name()))
                : Optional.empty();
        return told.or(member::walPosition);
    }
}
