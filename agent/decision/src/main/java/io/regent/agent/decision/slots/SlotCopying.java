package io.regent.agent.decision.slots;

import static java.util.Objects.requireNonNull;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.view.Task;
import io.regent.agent.view.UnconfirmedWal;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberState;
import io.regent.dcs.SlotRegistry;
import io.regent.dcs.operation.SwitchRecord;
import io.regent.postgres.Decoder;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ReplicationSlot;
import io.regent.postgres.ReplicationSlot.Trait;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.wal.Lsn;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides when a standby restarts for its logical slots. A slot is copied as a file, which PostgreSQL reads only when it starts. A failover slot is
 * copied only if PostgreSQL's slot sync worker does not complete it in time: the worker has to wait until the consumer has passed the standby's own
 * LSN.
 */
public final class SlotCopying {

    /** How long the slot sync worker may take for a failover slot whose consumer is disconnected. */
    static final Duration SYNC_TIMEOUT = Duration.ofSeconds(15);

    /** How long the slot sync worker may take while the consumer is connected. By default Debezium confirms once a minute. */
    static final Duration CONNECTED_SYNC_TIMEOUT = Duration.ofSeconds(90);

    /**
     * How long to wait for each standby that has to restart before this one. The wait is bounded, because that standby may fail to copy the slot or
     * to start.
     */
    static final Duration WAIT_PER_STANDBY = Duration.ofMinutes(2);

    /**
     * How long a restart is put off for an announced cluster switch. A standby leader that is not connected when the other cluster is demoted misses
     * the end of the WAL, and the switch is undone.
     */
    static final Duration CLUSTER_SWITCH_TIMEOUT = Duration.ofMinutes(10);

    /**
     * How long an application's slot must exist before it is copied, so that a short-lived slot restarts no standby.
     */
    static final Duration MIN_SLOT_AGE = Duration.ofSeconds(15);

    private SlotCopying() {}

    /** The copy or restart that is due on this standby, if any. */
    public static Optional<Decision> decide(View view, ServerFacts facts) {
        Optional<MemberName> leader =
                view.cluster().leaderMember().filter(Member::isRunning).map(Member::name);
        if (!facts.isStreaming() || view.paused() || view.hasWriteHold() || leader.isEmpty() || skipsCycle(view)) {
            return Decisions.none();
        }
        if (FailoverSlots.noLongerSynchronized(view, facts).stream()
                .anyMatch(name -> hasWaited(name, delayBeforeRestart(view), view))) {
            return Decisions.of(new Action.RestartStandby(), Rule.RESTART_FOR_SLOTS);
        }
        SortedSet<String> due = toCopy(view, facts);
        due.removeIf(
                name -> !SlotUse.mayCopy(name, view) || !hasWaited(name, syncWorkerTimeout(name, view, facts), view));
        due.removeIf(name -> mayBeShortLived(name, view));
        return due.isEmpty()
                ? Decisions.none()
                : Decisions.of(new Action.CopySlots(leader.orElseThrow(), due), Rule.COPY_SLOTS);
    }

    /**
     * Whether the slot is not a permanent one and is too new to be copied. The copy waits because tests and one-off
     * exports soon drop their slots.
     */
    private static boolean mayBeShortLived(String name, View view) {
        return !view.settings().slots().logical().containsKey(name)
                && SlotUse.pendingFor(name, view).compareTo(MIN_SLOT_AGE) < 0;
    }

    /** The database and plugin that each of these slots must have. */
    public static SortedMap<String, Decoder> decoders(View view, Set<String> slots) {
        var decoders = new TreeMap<String, Decoder>();
        if (view.postgres() instanceof PostgresState.Running(ServerFacts facts)) {
            facts.slots().forEach(slot -> slot.decoder().ifPresent(decoder -> decoders.put(slot.name(), decoder)));
        }
        decoders.putAll(LogicalSlots.slotsToKeep(view));
        decoders.keySet().retainAll(slots);
        return decoders;
    }

    /**
     * The slots for which this standby may have to restart. Empty while it does not stream: the slot sync worker cannot
     * work then, so that time must not count against the worker's timeout.
     */
    static SortedSet<String> pending(View view, ServerFacts facts) {
        var pending = new TreeSet<String>();
        if (facts.isStreaming()) {
            pending.addAll(toCopy(view, facts));
            pending.addAll(FailoverSlots.noLongerSynchronized(view, facts));
        }
        return pending;
    }

    private static SortedSet<String> toCopy(View view, ServerFacts facts) {
        SortedSet<String> names = LogicalSlots.notCopied(view, facts);
        SlotRegistry.in(view.cluster()).slots().forEach((name, slot) -> {
            if (!slot.copied()) {
                names.remove(name);
            }
        });
        if (LogicalSlots.keepsCopies(view)) {
            // The slot sync worker's unfinished slots are temporary, so a promotion drops them.
            facts.slots().stream()
                    .filter(slot ->
                            slot.has(Trait.TEMPORARY) && slot.has(Trait.SYNCED_BY_POSTGRES) && !slot.isOfTableSync())
                    .forEach(slot -> names.add(slot.name()));
        }
        ahead(view).forEach((name, aheadState) -> {
            if (!view.isWithin(aheadState.since(), view.settings().loopWait().multipliedBy(2))) {
                names.add(name);
            }
        });
        return names;
    }

    /**
     * The synchronized slots that are ahead of the primary's published LSN. That is normal for one HA cycle. On a
     * former primary, a slot stays ahead if its consumer has not connected to the new primary since the switchover. The
     * slot sync worker then fails for all slots.
     */
    static SortedMap<String, UnconfirmedWal> ahead(View view) {
        var ahead = new TreeMap<String, UnconfirmedWal>();
        if (view.postgres() instanceof PostgresState.Running(ServerFacts facts) && facts.role() == Role.STANDBY) {
            facts.slots().stream()
                    .filter(slot -> slot.has(Trait.SYNCED) && slot.isUsable())
                    .forEach(
                            slot -> aheadSince(slot, view).ifPresent(aheadState -> ahead.put(slot.name(), aheadState)));
        }
        return ahead;
    }

    private static Optional<UnconfirmedWal> aheadSince(ReplicationSlot slot, View view) {
        Lsn published = view.cluster().status().slots().get(slot.name());
        if (published == null) {
            return Optional.empty();
        }
        return Optional.ofNullable(view.memory().slots().ahead().get(slot.name()))
                .filter(aheadState -> aheadState.end().isAfter(published))
                .or(() -> slot.confirmed().map(lsn -> new UnconfirmedWal(lsn, view.now())))
                .filter(_ ->
                        slot.confirmed().filter(lsn -> lsn.isAfter(published)).isPresent());
    }

    private static Duration delayBeforeRestart(View view) {
        return SwitchRecord.in(view.cluster()).isAnnounced() ? CLUSTER_SWITCH_TIMEOUT : SYNC_TIMEOUT;
    }

    /**
     * How long to wait for the slot sync worker before the slot is copied. The worker may also handle a slot that the registry does not list: the worker
     * may find it before the leader has listed it, and a Patroni leader keeps no registry.
     */
    private static Duration syncWorkerTimeout(String name, View view, ServerFacts facts) {
        SlotRegistry registry = SlotRegistry.in(view.cluster());
        if (FailoverSlots.isListed(name, registry) && FailoverSlots.areSynchronized(view)) {
            return requireNonNull(registry.slots().get(name)).consumed() ? CONNECTED_SYNC_TIMEOUT : SYNC_TIMEOUT;
        }
        return facts.slots().stream().anyMatch(slot -> slot.name().equals(name) && slot.has(Trait.SYNCED_BY_POSTGRES))
                ? CONNECTED_SYNC_TIMEOUT
                : Duration.ZERO;
    }

    private static boolean hasWaited(String name, Duration timeout, View view) {
        return SlotUse.pendingFor(name, view)
                        .compareTo(timeout.plus(WAIT_PER_STANDBY.multipliedBy(standbysBefore(view))))
                >= 0;
    }

    /**
     * The number of standbys that this one lets go first: those that are restarting, and those that need a copy and
     * come earlier by name. For Patroni members, this order is the only protection against simultaneous
     * restarts, because they do not announce a restart.
     */
    private static long standbysBefore(View view) {
        return view.otherStandbys()
                .filter(member ->
                        isRestarting(member) || (member.name().compareTo(view.me()) < 0 && needsCopy(member, view)))
                .count();
    }

    private static boolean isRestarting(Member member) {
        return member.isIn(MemberState.STOPPING, MemberState.RESTARTING, MemberState.STARTING);
    }

    /**
     * Whether another standby still has to restart for its slots, or has yet to reconnect after that restart. An agent that lists no slots may not
     * have read the registry yet, so it counts as lacking them.
     */
    private static boolean needsCopy(Member member, View view) {
        if (!member.isRunning() || member.stuck().isPresent() || !member.tags().keepsSlotCopies()) {
            return false;
        }
        SlotRegistry registry = SlotRegistry.in(view.cluster());
        var missing = new TreeSet<>(member.data().missingSlots());
        registry.slots().forEach((name, slot) -> {
            boolean listed = member.data()
                    .logicalSlots()
                    .filter(usable -> usable.contains(name))
                    .isPresent();
            if (slot.copied() && slot.invalidated().isEmpty() && member.isRegent() && !listed) {
                missing.add(name);
            }
        });
        return !missing.isEmpty() || !member.isStreaming();
    }

    /**
     * Whether to skip the copy in this HA cycle. The end-of-cycle tasks, such as advancing the existing slots, do not
     * run during a background task. A copy that is retried in every cycle would keep them from running, so one cycle is
     * skipped after the copy was postponed twice in a row.
     */
    private static boolean skipsCycle(View view) {
        return SlotUse.wasCopyPostponed(view)
                && view.memory()
                        .server()
                        .failure()
                        .filter(failedWork -> failedWork.task() == Task.COPY_SLOTS)
                        .isPresent();
    }
}
