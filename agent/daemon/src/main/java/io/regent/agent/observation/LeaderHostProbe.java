package io.regent.agent.observation;

import io.regent.agent.clock.MachineClock;
import io.regent.dcs.Cluster;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.restapi.StatusSnapshot;
import io.regent.restapi.StatusSource;
import io.regent.restapi.client.MemberApi;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks once per HA cycle whether the leader's host accepts a TCP connection to its REST API. Nothing else shows the loss of that host before
 * the lease expires: a standby counts as streaming until {@code wal_receiver_timeout}. The result is only reported.
 *
 * <p>A Patroni leader is not probed, because with TLS it logs each connection that ends without a handshake.
 */
public final class LeaderHostProbe implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Before the second attempt, which tells a lost packet from a lost host. */
    private static final Duration RETRY_AFTER = Duration.ofMillis(500);

    private final MachineClock clock;
    private final StatusSource status;
    private final Supplier<MemberApi> members;
    private final Runnable wakeLoop;
    private final RepeatedProbe probe;
    private volatile Optional<MemberName> unreachable = Optional.empty();

    /** @param wakeLoop called when the leader becomes unreachable */
    public LeaderHostProbe(MachineClock clock, StatusSource status, Supplier<MemberApi> members, Runnable wakeLoop) {
        this.clock = clock;
        this.status = status;
        this.members = members;
        this.wakeLoop = wakeLoop;
        this.probe = new RepeatedProbe(
                clock, "leader probe", () -> status.snapshot().settings().loopWait(), this::check);
    }

    /** Begins to check. */
    public void start() {
        probe.start();
    }

    /** The leader, while it is unreachable. */
    Optional<MemberName> unreachable() {
        return unreachable;
    }

    @Override
    public void close() {
        probe.close();
    }

    private void check() {
        StatusSnapshot known = status.snapshot();
        Optional<MemberName> before = unreachable;
        unreachable = known.dcs()
                .lastRead()
                .flatMap(Cluster::leaderMember)
                .filter(leader ->
                        leader.isRegent() && !leader.name().equals(known.node().name()))
                .filter(leader -> leader.apiUrl().filter(this::isUnreachable).isPresent())
                .map(Member::name);
        if (unreachable.isPresent() && !unreachable.equals(before)) {
            wakeLoop.run();
        }
    }

    private boolean isUnreachable(String apiUrl) {
        if (members.get().accepts(apiUrl, TIMEOUT, TIMEOUT)) {
            return false;
        }
        clock.park(RETRY_AFTER);
        return !members.get().accepts(apiUrl, TIMEOUT, TIMEOUT);
    }
}
