package io.regent.agent.decision.slots;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Settings;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.Cluster;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.SlotRegistry;
import io.regent.dcs.Tags;
import io.regent.postgres.Decoder;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ReplayProgress;
import io.regent.postgres.ReplicationSlot;
import io.regent.postgres.ReplicationSlot.Trait;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SlotName;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Logical slots that are there for good: made on the primary, copied to every standby that may lead, and moved along there with the
 * leader's.
 */
public final class LogicalSlots {

    /** Before it nobody could move a slot that nobody reads from, so that there is none but the primary's. */
    public static final int COPIES_MOVE = 110000;

    private LogicalSlots() {}

    /** What this member has to keep, by the slot's name. A name that is a member's slot stays that member's. */
    public static SortedMap<String, Decoder> kept(View view) {
        if (!areThere(view) || !keeps(view.settings().tags(), view.cluster(), view.lease() instanceof Lease.Mine)) {
            return Collections.emptySortedMap();
        }
        var kept = new TreeMap<>(view.settings().slots().logical());
        view.cluster()
                .members()
                .forEach(member -> kept.remove(SlotName.of(member.name().value())));
        return kept;
    }

    /** A standby cluster has no logical slots of its own. */
    private static boolean areThere(View view) {
        Settings.Slots slots = view.settings().slots();
        boolean tooOld =
                view.postgres() instanceof PostgresState.Running(ServerFacts facts) && facts.version() < COPIES_MOVE;
        return slots.used() && !slots.logical().isEmpty() && !view.isStandbyCluster() && !tooOld;
    }

    /** Whether logical slots are wanted of a server that could not move them on a standby. */
    public static boolean areTooNewFor(ServerFacts facts, View view) {
        return !view.settings().slots().logical().isEmpty() && facts.version() < COPIES_MOVE;
    }

    /** Who may lead and streams, itself and all that it streams through. */
    private static boolean keeps(Tags tags, Cluster cluster, boolean leads) {
        return leads || (tags.keepsSlotCopies() && chain(tags, cluster).noneMatch(Tags::nostream));
    }

    /** The tags of a member and of those that it streams through; a circle is walked once. */
    private static Stream<Tags> chain(Tags tags, Cluster cluster) {
        var passed = new HashSet<MemberName>();
        return Stream.iterate(
                        Optional.of(tags),
                        Optional::isPresent,
                        one -> one.flatMap(Tags::replicatefrom)
                                .filter(passed::add)
                                .flatMap(cluster::member)
                                .map(Member::tags))
                .flatMap(Optional::stream);
    }

    /**
     * Whether the standbys upstream of a logical slot have to tell the primary which rows it still needs: those that keep one, and those
     * that such a standby streams through.
     */
    public static boolean needFeedback(View view) {
        return areThere(view)
                && (!kept(view).isEmpty()
                        || view.cluster().members().stream().anyMatch(member -> reachesThrough(member, view)));
    }

    private static boolean reachesThrough(Member member, View view) {
        return keeps(member.tags(), view.cluster(), false)
                && passes(member, view).anyMatch(view.me()::equals)
                && chain(view.settings().tags(), view.cluster()).noneMatch(Tags::nostream);
    }

    private static Stream<MemberName> passes(Member member, View view) {
        return chain(member.tags(), view.cluster()).flatMap(tags -> tags.replicatefrom().stream());
    }

    /**
     * The slot on the leader that holds back what a copied slot of this member still needs: its own, or that of the last member that it
     * streams through.
     */
    public static String slotOnLeader(View view) {
        MemberName last = chain(view.settings().tags(), view.cluster())
                .flatMap(tags -> tags.replicatefrom().stream())
                .filter(name -> view.cluster().member(name).isPresent())
                .filter(name -> !view.cluster().isLedBy(name))
                .reduce(view.me(), (nearer, farther) -> farther);
        return SlotName.of(last.value());
    }

    /** Those that this member has to keep and the server does not have. */
    private static SortedSet<String> missing(View view, ServerFacts facts) {
        var missing = new TreeSet<>(kept(view).keySet());
        facts.slots().stream().map(ReplicationSlot::name).forEach(missing::remove);
        return missing;
    }

    /**
     * Slots with {@code failover} that the server itself tries to bring here. It does not get there where their consumer is away: then it has
     * a temporary one, which goes at a promotion.
     */
    private static SortedMap<String, Decoder> unfinished(View view) {
        var unfinished = new TreeMap<String, Decoder>();
        if (view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                && view.settings().slots().used()
                && !view.isStandbyCluster()
                && keeps(view.settings().tags(), view.cluster(), false)) {
            facts.slots().stream()
                    .filter(slot -> slot.has(Trait.TEMPORARY) && slot.has(Trait.LEFT_TO_SERVER))
                    .forEach(slot -> slot.decoder().ifPresent(decoder -> unfinished.put(slot.name(), decoder)));
        }
        return unfinished;
    }

    /** The slots that the leader has published, and that this server should have but lacks. */
    public static SortedSet<String> notCopied(View view, ServerFacts facts) {
        SortedSet<String> missing = missing(view, facts);
        missing.retainAll(view.cluster().status().slots().keySet());
        return missing;
    }

    /** The slots of the primary that could be used after a promotion of this standby; empty if the primary has none. */
    public static Optional<List<String>> usable(View view, ServerFacts facts) {
        SortedMap<String, SlotRegistry.Slot> listed =
                SlotRegistry.in(view.cluster()).slots();
        return listed.isEmpty()
                ? Optional.empty()
                : Optional.of(facts.slots().stream()
                        .filter(slot -> slot.isUsable() && listed.containsKey(slot.name()))
                        .map(ReplicationSlot::name)
                        .toList());
    }

    /** A standby that streams lacks slots that the leader has: they are copied, for which the server is restarted. */
    public static Optional<Decision> copy(View view, ServerFacts facts) {
        boolean streams = facts.replay().filter(ReplayProgress::streaming).isPresent();
        Optional<MemberName> leader =
                view.cluster().leaderMember().filter(Member::isRunning).map(Member::name);
        if (!streams || view.paused() || view.holdsWrites() || leader.isEmpty() || makesWay(view)) {
            return Decisions.nothing();
        }
        SortedSet<String> missing = notCopied(view, facts);
        missing.addAll(unfinished(view).keySet());
        missing.removeIf(name -> !SlotUse.mayCopy(name, view));
        return missing.isEmpty()
                ? Decisions.nothing()
                : Decisions.does(new Action.CopySlots(leader.orElseThrow(), missing), Rule.COPY_SLOTS);
    }

    /**
     * Small chores, such as to move the slots that are here, are not done while there is work. So slots that had to wait twice in a row leave
     * them a turn.
     */
    private static boolean makesWay(View view) {
        return SlotUse.hasWaited(view)
                && view.memory()
                        .server()
                        .failure()
                        .filter(failedWork -> failedWork.task() == Task.COPY_SLOTS)
                        .isPresent();
    }

    /** The decoders of the slots, for who copies them. */
    public static SortedMap<String, Decoder> decoders(View view, SortedSet<String> slots) {
        var decoders = new TreeMap<>(unfinished(view));
        decoders.putAll(kept(view));
        decoders.keySet().retainAll(slots);
        return decoders;
    }
}
