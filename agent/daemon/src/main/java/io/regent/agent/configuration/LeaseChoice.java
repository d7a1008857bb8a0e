package io.regent.agent.configuration;

import io.regent.dcs.Cluster;
import io.regent.dcs.Deadline;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.settings.ClusterSettings;
import io.regent.settings.LeaseTiming;
import io.regent.settings.ShortLease;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this member takes the short lease that the cluster's settings ask for, or the ordinary one. Members need not agree at every moment:
 * each fences by its own lease, and nobody concludes from a short one of its own that another's has ended.
 *
 * <p>The loop's thread tells what it sees; any thread may ask.
 */
public final class LeaseChoice {

    private static final Logger LOG = LoggerFactory.getLogger(LeaseChoice.class);

    /** The first turns of an agent load its code from the disk, and are slow. */
    private static final Duration WARMING_UP = Duration.ofSeconds(5);

    /** Longer than it takes to replace an agent. */
    private static final Duration MAKING_WAY = Duration.ofSeconds(60);

    private volatile boolean allowed;
    private volatile boolean watchdog;
    private volatile boolean successorComes;
    private Optional<Deadline> notBefore = Optional.empty();
    private boolean makingWay;
    private boolean vipLapses;
    private String told = "";

    /** The timing that holds for this member under these settings. */
    LeaseTiming timing(ClusterSettings cluster) {
        return cluster.shortLease()
                .filter(_ -> allowed)
                .map(lease -> lease.timing(cluster.failsafe(), watchdog))
                .orElse(cluster.timing());
    }

    /** This agent is about to be replaced, and the lease has to last until the next one is there. Any thread may say so. */
    public void successorComes() {
        successorComes = true;
    }

    /**
     * The store was read.
     *
     * @param hasWatchdog whether a device would reset this machine while it leads
     * @param now in nanoseconds of the clock
     */
    public void saw(Cluster seen, MemberName me, ClusterSettings cluster, boolean hasWatchdog, long now) {
        if (successorComes || notBefore.isEmpty()) {
            makingWay = successorComes;
            successorComes = false;
            notBefore = Optional.of(Deadline.after(now, makingWay ? MAKING_WAY : WARMING_UP));
        }
        List<MemberName> unable = seen.members().stream()
                .filter(member -> !member.keepsShortLease() && !member.name().equals(me))
                .map(Member::name)
                .toList();
        boolean ready = notBefore.orElseThrow().passedAt(now);
        watchdog = hasWatchdog;
        allowed = ready && unable.isEmpty();
        tell(cluster.shortLease().isPresent() ? words(timing(cluster), ready, unable) : "");
    }

    /** Warns once when the lease in force becomes too short for the virtual IP of this member. */
    public void checkVip(ClusterSettings cluster, boolean hasVip) {
        Duration ttl = timing(cluster).ttl();
        boolean lapses = hasVip && ShortLease.letsVipLapse(ttl);
        if (lapses && !vipLapses) {
            LOG.warn(
                    "The virtual IP can flap with ttl {}: the kernel removes it when a renewal of the lease is a second late. Run: regentctl edit-config -s ttl={}",
                    ttl.toSeconds(),
                    ShortLease.RECOMMENDED_TTL.toSeconds());
        }
        vipLapses = lapses;
    }

    private String words(LeaseTiming timing, boolean ready, List<MemberName> unable) {
        String lease = "The lease lasts %d s".formatted(timing.ttl().toSeconds());
        if (!ready) {
            return lease + (makingWay ? " while this agent is being replaced" : " while this agent starts");
        }
        if (!unable.isEmpty()) {
            return lease + " until every member keeps a short one; not so far: " + unable;
        }
        return "%s%s: loop_wait %s s, retry_timeout %s s"
                .formatted(
                        lease,
                        watchdog ? " with the watchdog" : "",
                        LeaseTiming.seconds(timing.loopWait()),
                        LeaseTiming.seconds(timing.retryTimeout()));
    }

    private void tell(String words) {
        if (!words.isEmpty() && !words.equals(told)) {
            LOG.info("{}", words);
        }
        told = words;
    }
}
