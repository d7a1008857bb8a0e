package io.regent.agent.decision.outage;

import io.regent.agent.decision.failsafe.FailsafeRules;
import io.regent.agent.decision.sync.SyncEligibility;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.view.DiskSpace;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Outage;
import io.regent.agent.view.Readiness;
import io.regent.agent.view.View;
import io.regent.cluster.PromotionObstacle;
import io.regent.dcs.Condition;
import io.regent.dcs.ConditionType;
import io.regent.dcs.Member;
import io.regent.postgres.VolumeSpace;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** What a member publishes so that a leader with an {@link Outage} can judge its {@link OutageSuccessors}. */
public final class OutageEvidence {

    private static final long ENOUGH_INODES = 1000;

    /** For so long after its own disk was full, a member offers no space. The cause may fill each primary's disk in turn. */
    private static final Duration FULL_DISK_MEMORY = Duration.ofHours(1);

    private OutageEvidence() {}

    /** The conditions for the member key. Those about crash recovery are left out where nobody reads them. */
    public static Stream<Condition> conditions(View view) {
        boolean timesRecovery =
                view.settings().failover().crashRecoveryTimeout().isPresent();
        long recoveries = Episodes.recent(view, Outage.CRASH_RECOVERY).count();
        Stream<Optional<Condition>> own = Stream.of(
                Optional.of(new Condition(ConditionType.CRASH_RECOVERIES, "the primary was in crash recovery")
                                .counted(recoveries))
                        .filter(_ -> timesRecovery && recoveries > 0),
                Optional.of(new Condition(
                                ConditionType.FAILSAFE_WAIT, "failsafe mode requires a wait after an agent restart"))
                        .filter(_ -> timesRecovery && FailsafeRules.mustWaitAfterRestart(view)),
                spareBytes(view)
                        .map(bytes -> new Condition(ConditionType.HAS_SPACE, "its disk is not full").counted(bytes)),
                view.health()
                        .blockedLeader()
                        .filter(view.cluster()::isLedBy)
                        .map(leader -> new Condition(
                                        ConditionType.PORT_BLOCKED,
                                        "the PostgreSQL port of %s is unreachable".formatted(leader))
                                .about(leader)),
                view.health()
                        .refusingLeader()
                        .filter(view.cluster()::isLedBy)
                        .map(leader -> new Condition(
                                        ConditionType.SESSIONS_REFUSED, "new sessions from this host fail at " + leader)
                                .about(leader)));
        Stream<Condition> ofLoad = Episodes.OF_LOAD.entrySet().stream()
                .filter(row -> Episodes.recent(view, row.getKey()).findAny().isPresent())
                .map(row -> new Condition(
                        row.getValue(),
                        "lately, as the primary: " + row.getKey().description()));
        return Stream.of(
                        own.flatMap(Optional::stream),
                        ofLoad,
                        view.health().readiness().stream().flatMap(proof -> readiness(view, proof)))
                .flatMap(Function.identity());
    }

    /** Whether this standby refuses the primary's failsafe check if it reaches the DCS: a primary that it cannot connect to may have no clients either. */
    public static boolean refusesFailsafeCheck(View view) {
        return view.settings().boundsOutages()
                && Synchronous.isOn(view)
                && (view.health().blockedLeader().isPresent()
                        || view.health().refusingLeader().isPresent())
                && view.health()
                        .readiness()
                        .filter(proof -> !proof.canFollow().isEmpty() || !SyncEligibility.hasSpareStandby(view))
                        .isPresent()
                && SyncEligibility.mayBeNextLeader(view, view.me())
                && view.settings().tags().allowsPromotion();
    }

    /** The free bytes on this standby's fullest volume. Empty when the leader has room, or this member lacks inodes or was full lately. */
    private static Optional<Long> spareBytes(View view) {
        boolean leaderDiskFull = view.lease() instanceof Lease.HeldByOther
                && view.cluster()
                        .leaderMember()
                        .flatMap(Member::writesBlocked)
                        .filter(blocked -> blocked.cause() == ConditionType.DISK_FULL)
                        .isPresent();
        return view.health()
                .space()
                .filter(space -> leaderDiskFull
                        && space.lastFullAgo()
                                .filter(ago -> ago.compareTo(FULL_DISK_MEMORY) < 0)
                                .isEmpty())
                .filter(space -> space.withFewerInodesThan(ENOUGH_INODES).isEmpty())
                .flatMap(DiskSpace::fullest)
                .map(VolumeSpace::freeBytes);
    }

    /** Whether every HA cycle within {@code crash_window} has reached the DCS. */
    public static boolean hasStableDcsLink(View view) {
        Duration window = view.settings().fencing().crashes().window();
        return !view.lacksDcs() && !view.isWithin(view.memory().leadership().dcsFailedAt(), window);
    }

    /** A standby that has much WAL to replay could neither be promoted nor connect to a new primary soon. */
    private static Stream<Condition> readiness(View view, Readiness proof) {
        boolean replayed = view.facts().isPresent()
                && view.replay()
                        .flatMap(replay -> PromotionObstacle.replayLag(replay.received(), replay.replayed()))
                        .isEmpty();
        if (!replayed || view.health().isDiskFull() || !view.cluster().isLedBy(proof.leader())) {
            return Stream.empty();
        }
        Stream<Condition> canLead = Stream.of(
                        new Condition(ConditionType.READY_TO_LEAD, "its disk and its sessions work")
                                .about(proof.leader()))
                .filter(_ -> !view.isPrimary());
        Stream<Condition> reached = Stream.of(
                        new Condition(ConditionType.REACHED_BY_WITNESS, "a witness can connect to its PostgreSQL port")
                                .about(proof.leader()))
                .filter(_ -> proof.reachedByWitness());
        return Stream.concat(
                Stream.concat(canLead, reached),
                proof.canFollow().stream()
                        .map(standby -> new Condition(ConditionType.CAN_FOLLOW, "it could replicate from " + standby)
                                .about(standby)));
    }
}
