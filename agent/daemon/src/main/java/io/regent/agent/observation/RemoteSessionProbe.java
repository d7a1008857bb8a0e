package io.regent.agent.observation;

import io.regent.agent.clock.MachineClock;
import io.regent.agent.view.Settings;
import io.regent.dcs.Cluster;
import io.regent.dcs.ConditionType;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.postgres.Postgres;
import io.regent.restapi.StatusSource;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a session at the leader once per {@code ttl}, because the leader cannot find out whether it admits clients from other hosts. A failure counts only
 * if the same login has worked at that leader before, and still works at this member. Otherwise an operator may have intended it.
 */
final class RemoteSessionProbe extends MemberProbe {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteSessionProbe.class);

    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    /** A new {@code pg_hba} does not reach all members at the same moment. */
    private static final Duration MIN_FAILURE = Duration.ofSeconds(3);

    /** A leader that stays for so long has no better successor, and further retries would only fill its server log. */
    private static final Duration MAX_REPORT = Duration.ofMinutes(1);

    private final Supplier<Settings> settings;
    private final Postgres postgres;
    private final Runnable whenChanged;
    private Optional<MemberName> workedAt = Optional.empty();
    private Optional<Long> failsSince = Optional.empty();
    private volatile Optional<MemberName> refusingLeader = Optional.empty();

    RemoteSessionProbe(
            MachineClock clock,
            StatusSource status,
            Supplier<Settings> settings,
            Postgres postgres,
            Runnable whenChanged) {
        super(clock, "remote session probe", () -> settings.get().ttl(), status);
        this.settings = settings;
        this.postgres = postgres;
        this.whenChanged = whenChanged;
    }

    /** With Patroni's defaults the probe needs no thread. Only the HA loop calls this. */
    void startIfNeeded() {
        if (settings.get().boundsOutages()) {
            start();
        }
    }

    /** The leader, while the sessions from this host keep failing there. */
    Optional<MemberName> refusingLeader() {
        return refusingLeader;
    }

    @Override
    Duration interval() {
        return failsSince.isPresent() ? RETRY_DELAY : super.interval();
    }

    @Override
    void check() {
        long began = clock.nanos();
        Optional<Cluster> cluster = status.snapshot().dcs().lastRead();
        Optional<Member> leader = cluster.flatMap(Cluster::leaderMember).filter(this::shouldAdmit);
        Optional<String> failure = leader.flatMap(this::failureAt);
        if (leader.isPresent() && failure.isEmpty()) {
            workedAt = leader.map(Member::name);
        }
        boolean counts = failure.isPresent()
                && workedAt.equals(leader.map(Member::name))
                && cluster.flatMap(read -> read.member(status.snapshot().node().name()))
                        .filter(me -> failureAt(me).isEmpty())
                        .isPresent();
        failsSince = counts ? failsSince.or(() -> Optional.of(began)) : Optional.empty();
        // A primary without the DCS cannot release its lease, so the wait for the expiry takes the place of this limit.
        Duration limit = isInFailsafeMode()
                ? Duration.ZERO
                : Collections.max(List.of(MIN_FAILURE, settings.get().ttl().dividedBy(2)));
        if (hasFailedFor(limit.plus(MAX_REPORT))) {
            workedAt = Optional.empty();
        }
        Optional<MemberName> before = refusingLeader;
        refusingLeader = workedAt.filter(_ -> hasFailedFor(limit));
        if (!refusingLeader.equals(before)) {
            refusingLeader.ifPresent(name ->
                    LOG.warn("New sessions from this host fail at the leader {}: {}", name, failure.orElseThrow()));
            whenChanged.run();
        }
    }

    private boolean hasFailedFor(Duration time) {
        return failsSince
                .filter(since -> clock.nanos() - since >= time.toNanos())
                .isPresent();
    }

    /** A leader that reports blocked writes knows the cause, but a wait for standbys can hide this one. In failsafe mode its member key may have expired. */
    private boolean shouldAdmit(Member leader) {
        return settings.get().boundsOutages()
                && settings.get().rewindAllowed()
                && !isMe(leader)
                && (isInFailsafeMode()
                        || (leader.publishesConditions()
                                && leader.isRunningPrimary()
                                && leader.writesBlocked().stream()
                                        .allMatch(blocked -> blocked.cause() == ConditionType.SYNC_STANDBY)));
    }

    private Optional<String> failureAt(Member member) {
        return address(member).flatMap(postgres::sessionFailure);
    }
}
