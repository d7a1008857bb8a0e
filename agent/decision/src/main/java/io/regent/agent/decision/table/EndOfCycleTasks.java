package io.regent.agent.decision.table;

import io.regent.agent.decision.failsafe.FailsafeTopology;
import io.regent.agent.decision.slots.LogicalSlots;
import io.regent.agent.decision.slots.NextRegistry;
import io.regent.agent.decision.slots.SlotUse;
import io.regent.agent.decision.slots.WantedSlots;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.decision.sync.WaitingCommits;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Settings;
import io.regent.agent.view.View;
import io.regent.dcs.SlotRegistry;
import io.regent.dcs.Status;
import io.regent.postgres.Decoder;
import io.regent.postgres.PostgresState.Running;
import io.regent.postgres.ReplayProgress;
import io.regent.postgres.ReplicationSlot.Trait;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SlotName;
import io.regent.postgres.SlotPlan;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The tasks at the end of every HA cycle, whatever its decision.
 *
 * @param status the LSN and slots for the status key; empty except on a leader with a confirmed lease
 * @param slots the replication slots to maintain; empty to leave them unchanged
 * @param registry the slot registry to write; empty if no update is due
 * @param failsafe the failsafe topology to write; empty if no update is due
 * @param historyOf the timeline whose history has to be published; empty if the DCS has it
 * @param resumesReplay whether WAL replay is paused, and is to be resumed if PostgreSQL itself paused it
 */
public record EndOfCycleTasks(
        Optional<Status> status,
        Optional<SlotPlan> slots,
        Optional<SlotRegistry> registry,
        Optional<SortedMap<String, String>> failsafe,
        Optional<Timeline> historyOf,
        boolean resumesReplay) {

    /**
     * From this version on, a standby with lower parameters than the primary's pauses WAL replay instead of shutting
     * down.
     */
    private static final int REPLAY_PAUSE_VERSION = 140000;

    private static final EndOfCycleTasks NONE = new EndOfCycleTasks(
            Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), false);

    /** The tasks for an HA cycle that ended with this view. */
    public static EndOfCycleTasks of(View view) {
        boolean notInitialized = view.memory().server().bootstrapping() || !view.isOfThisCluster();
        if (notInitialized || !(view.postgres() instanceof Running(ServerFacts facts))) {
            return NONE;
        }
        if (view.lacksDcs()) {
            return withoutDcs(view, facts);
        }
        boolean leads = view.lease() instanceof Lease.Held && (facts.role() == Role.PRIMARY || !view.wantsPrimary());
        return new EndOfCycleTasks(
                leads
                        ? Optional.of(status(view, facts)
                                .withSite(view.settings().site())
                                .withDataMembers(Synchronous.dataMembers(view, facts))
                                .acknowledgedUpTo(WaitingCommits.acknowledged(view, facts)))
                        : Optional.empty(),
                slots(view, facts),
                leads ? NextRegistry.toWrite(view, facts) : Optional.empty(),
                FailsafeTopology.toPublish(view),
                Optional.of(facts.timeline()).filter(own -> leads && !own.equals(view.publishedTimeline())),
                followsPrimary(view) && isReplayPaused(view, facts));
    }

    /**
     * The timeline that a leader has to publish before its agent exits: that of its cleanly stopped primary, if the
     * history key lacks it. A leader that is demoted after a fault publishes none. The other members may not have
     * reached that timeline, and a member on an older timeline than the published one cannot be promoted.
     */
    public static Optional<Timeline> historyAtShutdown(View view) {
        return view.stopping()
                        && view.isOfThisCluster()
                        && view.shutdownCheckpointLsn().isPresent()
                ? view.timeline().filter(view.publishedTimeline()::isBefore)
                : Optional.empty();
    }

    /** Whether this server replays another primary's WAL. That includes a standby leader: the remote primary can have higher parameters, too. */
    private static boolean followsPrimary(View view) {
        return view.lease() instanceof Lease.HeldByOther
                || (view.lease() instanceof Lease.Held && view.isStandbyCluster());
    }

    /**
     * Whether WAL replay is paused and the agent may resume it. While the cluster is paused, that is left to the
     * operator.
     */
    private static boolean isReplayPaused(View view, ServerFacts facts) {
        return !view.paused()
                && facts.version() >= REPLAY_PAUSE_VERSION
                && facts.replay().filter(ReplayProgress::paused).isPresent();
    }

    /**
     * The tasks while the DCS is unreachable: none, except in failsafe mode. There the slots keep advancing, with the
     * LSNs exchanged in the failsafe check.
     */
    private static EndOfCycleTasks withoutDcs(View view, ServerFacts facts) {
        boolean failsafe = view.settings().failsafe()
                && (facts.role() == Role.PRIMARY
                        ? view.isConfirmedLeader()
                        : view.activeNotice().isPresent());
        return failsafe
                ? new EndOfCycleTasks(
                        Optional.empty(),
                        slots(view, facts),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        false)
                : NONE;
    }

    /**
     * The LSNs of the local slots, plus the flush LSN under this member's own slot name. Empty if PostgreSQL cannot be
     * queried.
     */
    public static SortedMap<String, Lsn> slotLsns(View view) {
        return view.facts().map(facts -> slotLsns(view, facts)).orElse(Collections.emptySortedMap());
    }

    private static SortedMap<String, Lsn> slotLsns(View view, ServerFacts facts) {
        var lsns = new TreeMap<String, Lsn>();
        SortedMap<String, Decoder> logical = LogicalSlots.slotsToKeep(view);
        facts.slots().stream()
                .filter(slot -> !slot.has(Trait.TEMPORARY))
                .filter(slot -> slot.physical() || logical.containsKey(slot.name()))
                .forEach(slot -> (slot.physical() ? slot.restartLsn() : slot.confirmed())
                        .ifPresent(lsn -> lsns.put(slot.name(), lsn)));
        lsns.put(SlotName.of(view.me().value()), facts.flushed());
        return lsns;
    }

    /** The content of the status key. It lists the slots that other members keep copies of and have to advance. */
    private static Status status(View view, ServerFacts facts) {
        Lsn end = facts.position().lsn();
        if (facts.version() < LogicalSlots.SLOT_ADVANCE_VERSION) {
            return Status.NONE.withOptime(end);
        }
        Settings.Slots wanted = view.settings().slots();
        boolean ofMembers = !wanted.memberTtl().isZero();
        SortedMap<String, Lsn> lsns = slotLsns(view, facts);
        lsns.put(SlotName.of(view.me().value()), end);
        if (!ofMembers) {
            SortedMap<String, Decoder> logical = LogicalSlots.slotsToKeep(view);
            lsns.keySet().removeIf(slot -> !wanted.isPermanent(slot) && !logical.containsKey(slot));
        }
        return new Status(end, lsns, wanted.used() && ofMembers ? retained(view) : List.of());
    }

    /** The value of {@code retain_slots}: the slots of all members, including this one, except permanent slots. */
    private static List<String> retained(View view) {
        var retained = new TreeSet<>(SlotUse.lastNeededAt(view).keySet());
        retained.add(SlotName.of(view.me().value()));
        view.settings().slots().permanent().forEach(retained::remove);
        return List.copyOf(retained);
    }

    private static Optional<SlotPlan> slots(View view, ServerFacts facts) {
        boolean noTaskRuns = view.work() instanceof BackgroundWork.Idle
                || view.work() instanceof BackgroundWork.Succeeded
                || SlotUse.wasCopyPostponed(view);
        return noTaskRuns && view.cluster().leader().isPresent()
                ? Optional.of(WantedSlots.of(view, facts))
                : Optional.empty();
    }
}
