package io.regent.agent.simulation.fault;

import io.regent.agent.simulation.engine.Order;
import io.regent.agent.simulation.engine.SimulatedHost;
import io.regent.agent.simulation.world.World;
import io.regent.dcs.AbandonedTimelines;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.DivergedCommits;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.MemberName;
import io.regent.dcs.SynchronousMode;
import io.regent.dcs.wire.DcsValueFormat;
import io.regent.settings.SynchronousSettings;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Optional;
import java.util.function.Predicate;

/** Who writes settings and requests into the store, past all members. */
final class SimulatedOperator {

    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(15);

    private final World world;
    private boolean hasForcedFailover;
    private boolean hasSwitchedSyncOn;
    private int paused;
    private int ttl;
    private SynchronousSettings synchronous;

    SimulatedOperator(World world) {
        this.world = world;
        this.ttl = world.wiring().ttl();
        this.synchronous = world.wiring().synchronous();
    }

    /** Clusters that never were synchronous stay as they are. */
    void synchronous(SynchronousSettings wanted) {
        if (!synchronous.equals(SynchronousSettings.NONE)) {
            if (synchronous.mode() == SynchronousMode.OFF
                    && wanted.mode() != SynchronousMode.OFF
                    && !hasSwitchedSyncOn) {
                hasSwitchedSyncOn = true;
                rejoinFromNowOn(this::wasReplacedWithoutSyncKey);
            }
            synchronous = wanted;
            configure();
        }
    }

    void pause() {
        paused++;
        configure();
    }

    void resume() {
        paused--;
        configure();
    }

    void ttl(int seconds) {
        ttl = seconds;
        configure();
    }

    /**
     * An operator who finds no store, or no settings in it, tries again when there are some. What operations have changed is left alone, so that O19
     * can judge it.
     */
    void configure() {
        if (!world.operations().steps().isEmpty()) {
            return;
        }
        String wanted = DcsValueFormat.config(world.document(ttl, synchronous, paused > 0));
        if (world.stored(ClusterKey.CONFIG)
                .filter(config -> !config.equals(wanted))
                .isPresent()) {
            world.store(ClusterKey.CONFIG, wanted);
        }
    }

    void request(Optional<MemberName> leader, Optional<MemberName> candidate, Optional<OffsetDateTime> at) {
        world.store(ClusterKey.FAILOVER, DcsValueFormat.failover(new FailoverRequest(leader, candidate, at)));
        if (leader.isEmpty() && !hasForcedFailover) {
            hasForcedFailover = true;
            rejoinFromNowOn(_ -> true);
        }
    }

    /** Whether the primary was lost after synchronous mode was switched on, but before it had applied that. Its last commits were acknowledged. */
    private boolean wasReplacedWithoutSyncKey(DivergedCommits commits) {
        return AbandonedTimelines.in(world.cluster()).promotions().stream()
                .filter(promotion -> promotion.sync().isEmpty() && !promotion.safe())
                .anyMatch(promotion -> commits.branch()
                        .filter(branch -> branch.timeline() == promotion.timeline())
                        .isPresent());
    }

    /** The operator answers the finding {@code commits-kept} with {@code regentctl rejoin} only where the manual says to expect it. */
    private void rejoinFromNowOn(Predicate<DivergedCommits> isExpected) {
        world.scheduler().after(BETWEEN_LOOKS, Order.WORLD, SimulatedHost.ALWAYS_RUNNING, () -> {
            world.cluster().members().stream()
                    .filter(member -> member.data()
                            .divergedCommits()
                            .filter(DivergedCommits::kept)
                            .filter(isExpected)
                            .isPresent())
                    .forEach(member -> world.store(
                            ClusterKey.ABANDONED_TIMELINES,
                            AbandonedTimelines.in(world.cluster())
                                    .withRejoining(member)
                                    .text()));
            rejoinFromNowOn(isExpected);
        });
    }
}
