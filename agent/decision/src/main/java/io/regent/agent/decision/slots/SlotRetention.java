package io.regent.agent.decision.slots;

import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.SlotConcern;
import io.regent.dcs.SlotConcern.Cause;
import io.regent.dcs.SlotRegistry;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ReplayProgress;
import io.regent.postgres.ReplicationSlot;
import io.regent.postgres.ReplicationSlot.Trait;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.wal.Lsn;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides which replication slots of this server need an operator. It is immutable, and remembers since when each slot has been behind, in
 * nanoseconds of the monotonic clock.
 */
public final class SlotRetention {

    /** No slot was observed yet. */
    public static final SlotRetention NONE = new SlotRetention(Map.of(), Map.of());

    /**
     * How long a slot may be behind before it is reported: longer than redeploying a consumer or a usual batch job
     * takes.
     */
    private static final Duration MAX_STALL_TIME = Duration.ofHours(1);

    /** A consumer that confirms no WAL for this long counts as stalled. Debezium confirms once a minute. */
    private static final Duration MAX_CONFIRMATION_INTERVAL = Duration.ofMinutes(5);

    /** A slot may retain a quarter of the free space. */
    private static final int FREE_SPACE_DIVISOR = 4;

    /**
     * The {@code xmin} age from which a slot is reported: a quarter of the default {@code autovacuum_freeze_max_age}.
     */
    private static final long TOLERATED_XMIN_AGE = 50_000_000;

    /** Two {@code xmin} ages that differ by less than this count as equal. Reported ages are rounded down to it. */
    private static final long XMIN_AGE_STEP = 5_000_000;

    /** WAL is removed in whole segments, so retaining less than one segment uses no extra disk space. */
    private static final long WAL_SEGMENT = 16 << 20;

    private static final int WAL_STATUS_MIN_VERSION = 130000;
    private static final long DEFAULT_MAX_WAL_SIZE = 1 << 30;
    private static final int SIGNIFICANT_BITS = 4;

    /** A slot has stayed at this LSN although there was WAL to confirm. */
    private record Stall(Lsn at, long since) {}

    private final Map<String, Stall> stalls;
    private final Map<String, Long> beyondMaxWalSizeSince;

    private SlotRetention(Map<String, Stall> stalls, Map<String, Long> beyondMaxWalSizeSince) {
        this.stalls = Map.copyOf(stalls);
        this.beyondMaxWalSizeSince = Map.copyOf(beyondMaxWalSizeSince);
    }

    /** The state after this HA cycle. The recorded times are kept while PostgreSQL restarts. */
    public SlotRetention after(View view) {
        if (!(view.postgres() instanceof PostgresState.Running(ServerFacts facts))) {
            return this;
        }
        var stalled = new HashMap<String, Stall>();
        var beyond = new HashMap<String, Long>();
        for (Observed observed : observe(view, facts).values()) {
            String name = observed.slot().name();
            observed.lsn()
                    .filter(observed::isBehind)
                    .map(lsn -> Optional.ofNullable(stalls.get(name))
                            .filter(stall -> stall.at().equals(lsn))
                            .orElseGet(() -> new Stall(lsn, view.now())))
                    .ifPresent(stall -> stalled.put(name, stall));
            if (observed.isBeyondMaxWalSize()) {
                beyond.put(name, beyondMaxWalSizeSince.getOrDefault(name, view.now()));
            }
        }
        return new SlotRetention(stalled, beyond);
    }

    /**
     * The slots that need an operator, by name; empty unless the server is running and has slots.
     *
     * @param view the view that was last passed to {@link #after}
     */
    public Optional<Map<String, SlotConcern>> concerns(View view) {
        if (!(view.postgres() instanceof PostgresState.Running(ServerFacts facts))
                || facts.slots().isEmpty()) {
            return Optional.empty();
        }
        var concerns = new TreeMap<String, SlotConcern>();
        observe(view, facts)
                .forEach((name, observed) -> concern(observed).ifPresent(concern -> concerns.put(name, concern)));
        return Optional.of(concerns);
    }

    private static SortedMap<String, Observed> observe(View view, ServerFacts facts) {
        SlotRegistry registry = SlotRegistry.in(view.cluster());
        var observed = new TreeMap<String, Observed>();
        facts.slots().forEach(slot -> observed.put(slot.name(), new Observed(slot, view, facts, registry)));
        return observed;
    }

    private Optional<SlotConcern> concern(Observed observed) {
        ReplicationSlot slot = observed.slot();
        Cause cause = cause(observed);
        if (observed.isCopy() && observed.repeatsLeader(cause)) {
            return Optional.empty();
        }
        if (cause == Cause.INVALIDATED) {
            return Optional.of(new SlotConcern(cause, 0, Optional.empty(), Optional.empty(), slot.invalidation()));
        }
        Optional<Long> free = observed.scarceSpace();
        Optional<Long> xminAge = observed.excessiveXminAge();
        // For a copy that follows the leader's slot, only this standby's disk space and limit are reported here; the
        // leader
        // reports the rest.
        boolean isHarmful = free.isPresent()
                || slot.has(Trait.NEARS_WAL_LIMIT)
                || (cause != Cause.COPY_FOLLOWS && (xminAge.isPresent() || isBehindForLong(observed)));
        return isHarmful
                ? Optional.of(new SlotConcern(
                        cause,
                        rounded(observed.retained()),
                        free.map(SlotRetention::rounded),
                        xminAge.map(age -> age - age % XMIN_AGE_STEP),
                        Optional.empty()))
                : Optional.empty();
    }

    /**
     * Whether the slot has been stalled, or has retained more than {@code max_wal_size}, for too long. A physical slot
     * counts only in the second case. The slot of a subscription's initial table synchronization is exempt, because it
     * is normally not read for hours.
     */
    private boolean isBehindForLong(Observed observed) {
        ReplicationSlot slot = observed.slot();
        long now = observed.view().now();
        boolean exceedsMaxWalSize =
                now - beyondMaxWalSizeSince.getOrDefault(slot.name(), now) >= MAX_STALL_TIME.toNanos();
        return slot.physical()
                ? exceedsMaxWalSize
                : slot.isPersistentLogical() && (exceedsMaxWalSize || isStalledFor(MAX_STALL_TIME, observed));
    }

    private Cause cause(Observed observed) {
        ReplicationSlot slot = observed.slot();
        boolean isStalled = isStalledFor(MAX_CONFIRMATION_INTERVAL, observed);
        if (slot.has(Trait.LOST)) {
            return Cause.INVALIDATED;
        }
        if (observed.isCopy()) {
            return isStalled ? Cause.COPY_STALLED : Cause.COPY_FOLLOWS;
        }
        if (!slot.has(Trait.ACTIVE)) {
            return IdleSlots.isOfMember(slot, observed.view()) ? Cause.MEMBER_STOPPED : Cause.CONSUMER_STOPPED;
        }
        if (slot.physical() && observed.excessiveXminAge().isPresent()) {
            return Cause.STANDBY_FEEDBACK;
        }
        return isStalled ? Cause.CONSUMER_STALLED : Cause.CONSUMER_LAGS;
    }

    private boolean isStalledFor(Duration time, Observed observed) {
        Stall stall = stalls.get(observed.slot().name());
        return stall != null && observed.view().now() - stall.since() >= time.toNanos();
    }

    /** Rounds down by at most an eighth, so that small changes do not rewrite the member key. */
    private static long rounded(long bytes) {
        long step = Math.max(1, Long.highestOneBit(bytes) >> (SIGNIFICANT_BITS - 1));
        return bytes - bytes % step;
    }

    /** What one HA cycle shows of a slot. */
    private record Observed(ReplicationSlot slot, View view, ServerFacts facts, SlotRegistry registry) {

        /** The LSN that the leader publishes for a slot of this kind. */
        Optional<Lsn> lsn() {
            return slot.physical() ? slot.restartLsn() : slot.confirmed();
        }

        long retained() {
            return IdleSlots.retainedBytes(slot, facts);
        }

        boolean isBeyondMaxWalSize() {
            return facts.version() >= WAL_STATUS_MIN_VERSION
                    ? slot.has(Trait.BEYOND_MAX_WAL_SIZE)
                    : retained() > DEFAULT_MAX_WAL_SIZE;
        }

        /**
         * Whether the slot is a standby's copy of a slot on the leader; a standby can also have slots with consumers of their own. Being active does
         * not rule out a logical copy, which is active while it is being advanced.
         */
        boolean isCopy() {
            boolean isRead = slot.physical()
                    && (slot.has(Trait.ACTIVE)
                            || owner().filter(member -> WantedSlots.streamsFromMe(member, view))
                                    .isPresent());
            boolean isOnLeader = slot.has(Trait.SYNCED)
                    || onLeader().isPresent()
                    || registry.slots().containsKey(slot.name())
                    || IdleSlots.isOfMember(slot, view);
            return !view.isPrimary() && !view.isConfirmedLeader() && !isRead && isOnLeader;
        }

        /**
         * Whether the slot has WAL left to confirm. A copy or an active slot may lag by one WAL segment, and an
         * inactive slot not at all. That is safe for a consumer that polls by SQL: its slot is inactive most of the
         * time, but on an idle server it has confirmed everything.
         */
        boolean isBehind(Lsn lsn) {
            Lsn end = facts.replay().map(ReplayProgress::replayed).orElse(facts.flushed());
            if (isCopy()) {
                return lsn.bytesBehind(onLeader().filter(end::isAfter).orElse(end)) > WAL_SEGMENT;
            }
            return lsn.bytesBehind(end) > (slot.has(Trait.ACTIVE) ? WAL_SEGMENT : 0);
        }

        /** Whether the leader reports this slot, and this copy has no additional problem. */
        boolean repeatsLeader(Cause cause) {
            Optional<SlotConcern> reported = view.cluster()
                    .leaderMember()
                    .flatMap(leader -> leader.data().slotConcerns())
                    .map(concerns -> concerns.get(slot.name()));
            return switch (cause) {
                case INVALIDATED -> reported.map(SlotConcern::cause).equals(Optional.of(cause));
                case COPY_STALLED -> reported.isPresent() && onLeader().isEmpty();
                default -> reported.isPresent();
            };
        }

        /**
         * The free space on the WAL volume, if the slot retains too much WAL for it. A slot in use does not count while it retains no more than
         * {@code max_wal_size}, which PostgreSQL keeps anyway.
         */
        Optional<Long> scarceSpace() {
            boolean isInUse = slot.has(Trait.ACTIVE) || isCopy();
            boolean costsSpace = isInUse ? isBeyondMaxWalSize() : retained() > WAL_SEGMENT;
            return view.health().freeWalBytes().filter(free -> costsSpace && retained() > free / FREE_SPACE_DIVISOR);
        }

        Optional<Long> excessiveXminAge() {
            return slot.xminAge().filter(age -> age >= TOLERATED_XMIN_AGE && !isAgeOfLogicalSlot(age));
        }

        /**
         * Whether a logical slot, which is reported itself, explains this physical slot's age. With {@code hot_standby_feedback}, a standby's slot
         * has the {@code catalog_xmin} of the logical slots on that standby.
         */
        private boolean isAgeOfLogicalSlot(long age) {
            if (!slot.physical()) {
                return false;
            }
            boolean hasLocalLogicalSlot = facts.slots().stream()
                    .filter(ReplicationSlot::isUsable)
                    .flatMap(logical -> logical.xminAge().stream())
                    .anyMatch(logical -> age - logical < XMIN_AGE_STEP);
            boolean isReportedByOwner = owner().flatMap(member -> member.data().slotConcerns()).stream()
                    .flatMap(concerns -> concerns.values().stream())
                    .anyMatch(concern -> concern.xminAge().isPresent());
            return hasLocalLogicalSlot || isReportedByOwner;
        }

        private Optional<Lsn> onLeader() {
            return Optional.ofNullable(view.cluster().status().slots().get(slot.name()));
        }

        private Optional<Member> owner() {
            return WantedSlots.ownerOf(slot.name(), view);
        }
    }
}
