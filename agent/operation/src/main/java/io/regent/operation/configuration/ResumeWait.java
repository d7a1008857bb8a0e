package io.regent.operation.configuration;

import io.regent.dcs.Cluster;
import io.regent.dcs.Deadline;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberRole;
import io.regent.dcs.MonotonicClock;
import io.regent.settings.ClusterSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Holds back the success of a resume until the primary has applied it, for the REST API and {@code regentctl}. With {@code commit_wait_timeout}, a crash
 * begins the lockout of clients only from then on. Before, a client's retry could succeed on a commit that no standby has.
 *
 * @param read reads the DCS; empty if that fails
 */
public record ResumeWait(Supplier<Optional<Cluster>> read, MonotonicClock clock, Consumer<Duration> sleep) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** The time for the reload, after the HA cycle that has noticed the change. */
    private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Returns at once unless the primary still reports a pause that has ended.
     *
     * @param before the cluster as it was read before the change
     * @param saved the configuration after the change
     * @return the message for the operator if the primary is late
     */
    public Optional<String> await(Cluster before, DynamicConfig saved) {
        ClusterSettings settings = ClusterSettings.lenient(saved.document());
        if (settings.paused() || settings.regent().commitWaitTimeout().isEmpty()) {
            return Optional.empty();
        }
        Duration limit = settings.timing().loopWait().plus(RELOAD_TIMEOUT);
        return pausedPrimary(before)
                .filter(primary -> !confirms(primary.name(), Deadline.after(clock.nanos(), limit)))
                .map(late -> ("The change is saved, but %s has not applied the end of the pause within %d s."
                                + " Until it has, a crash there can show clients commits that a failover loses. Start its agent, or stop PostgreSQL there")
                        .formatted(late.name(), limit.toSeconds()));
    }

    /** An expired member key confirms nothing: PostgreSQL may run on without its agent. */
    private boolean confirms(MemberName primary, Deadline end) {
        while (!end.passedAt(clock.nanos()) && !Thread.currentThread().isInterrupted()) {
            sleep.accept(POLL_INTERVAL);
            if (read.get()
                    .flatMap(cluster -> cluster.member(primary))
                    .filter(member -> !member.pause())
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** A standby applies the resume before its promotion, and Patroni has no lockout. A primary can have lost its lease during the pause. */
    private static Optional<Member> pausedPrimary(Cluster cluster) {
        return cluster.members().stream()
                .filter(member -> cluster.leader().isPresent()
                        ? cluster.isLedBy(member.name())
                        : member.role().equals(Optional.of(MemberRole.PRIMARY)))
                .filter(member -> member.isRegent() && member.pause())
                .findFirst();
    }
}
