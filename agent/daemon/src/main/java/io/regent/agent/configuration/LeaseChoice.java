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
 * Chooses between the configured short lease and the ordinary one. Members may disagree temporarily: each fences itself by its own lease,
 * and none uses its own short ttl to conclude that another member's lease has expired.
 *
 * <p>Updated by the HA loop; any thread may read.
 */
public final class LeaseChoice {

    private static final Logger LOG = LoggerFactory.getLogger(LeaseChoice.class);

    /** The first HA cycles load classes from disk, and are too slow for a short lease. */
    private static final Duration WARM_UP_DELAY = Duration.ofSeconds(5);

    /**
     * How long the ordinary lease is used after {@code regent --replace} is announced; longer than the replacement
     * takes.
     */
    private static final Duration REPLACEMENT_WINDOW = Duration.ofSeconds(60);

    private volatile boolean shortLeaseAllowed;
    private volatile boolean usesWatchdog;
    private volatile boolean replacementRequested;
    private Optional<Deadline> shortLeaseNotBefore = Optional.empty();
    private volatile boolean beingReplaced;
    private Deadline replacementNoticedAt = new Deadline(0);
    private boolean vipWarningLogged;
    private String lastLogged = "";

    /** The lease timing in effect on this member. */
    LeaseTiming timing(ClusterSettings cluster) {
        return cluster.shortLease()
                .filter(_ -> shortLeaseAllowed)
                .map(lease -> lease.timing(cluster.failsafe(), usesWatchdog))
                .orElse(cluster.timing());
    }

    /**
     * How long before {@code loop_wait + retry_timeout} the leader of a short lease stops waiting for the DCS, and begins the failsafe check. On an
     * overloaded host the check begins late and takes half a second.
     */
    public Duration failsafeHeadStart(ClusterSettings cluster) {
        return timeoutGivenUpForFailsafe(cluster).dividedBy(2);
    }

    /**
     * The time for the failsafe check and a last renewal. It ends earlier than the DCS timeout without failsafe mode, so that a busy agent still
     * extends its fence timer in time.
     */
    public Duration failsafeReserve(ClusterSettings cluster) {
        return timeoutGivenUpForFailsafe(cluster).multipliedBy(4).dividedBy(3);
    }

    private Duration timeoutGivenUpForFailsafe(ClusterSettings cluster) {
        return cluster.shortLease()
                .filter(_ -> shortLeaseAllowed)
                .map(lease -> lease.timing(false, usesWatchdog)
                        .retryTimeout()
                        .minus(timing(cluster).retryTimeout()))
                .orElse(Duration.ZERO);
    }

    /** Switches to the ordinary lease, which must last until {@code regent --replace} has started the next agent. Thread-safe. */
    public void prepareForReplacement() {
        replacementRequested = true;
    }

    /**
     * Whether the member key offers a short lease. While this agent is being replaced it does not, so all members use the ordinary lease, because the embedded
     * DCS may lack its leader or its quorum meanwhile.
     */
    public boolean offersShortLease(ClusterSettings cluster) {
        return cluster.shortLease().isPresent() && !beingReplaced;
    }

    /** Whether the HA loop has seen {@link #prepareForReplacement}, and the leader has since had time for an HA cycle, too. For the HA loop only. */
    public boolean isReadyToBeReplaced(long now) {
        return beingReplaced && replacementNoticedAt.passedAt(now);
    }

    /**
     * Updates the choice after a DCS read.
     *
     * @param hasWatchdog whether this member uses a watchdog when it is the leader
     * @param now in monotonic nanoseconds
     */
    public void update(Cluster dcsCluster, MemberName me, ClusterSettings cluster, boolean hasWatchdog, long now) {
        if (replacementRequested && !beingReplaced) {
            // A short lease is renewed every third of its ttl, so the leader has run an HA cycle after half of it.
            replacementNoticedAt = Deadline.after(
                    now,
                    cluster.shortLease().map(lease -> lease.ttl().dividedBy(2)).orElse(Duration.ZERO));
        }
        if (replacementRequested || shortLeaseNotBefore.isEmpty()) {
            beingReplaced = replacementRequested;
            replacementRequested = false;
            shortLeaseNotBefore = Optional.of(Deadline.after(now, beingReplaced ? REPLACEMENT_WINDOW : WARM_UP_DELAY));
        }
        List<MemberName> membersWithoutShortLease = dcsCluster.members().stream()
                .filter(member -> !member.keepsShortLease() && !member.name().equals(me))
                .map(Member::name)
                .toList();
        boolean ready = shortLeaseNotBefore.orElseThrow().passedAt(now);
        beingReplaced &= !ready;
        usesWatchdog = hasWatchdog;
        shortLeaseAllowed = ready && membersWithoutShortLease.isEmpty();
        logIfChanged(
                cluster.shortLease().isPresent() ? describe(timing(cluster), ready, membersWithoutShortLease) : "");
    }

    /** Warns once when the lease in force becomes too short for the virtual IP of this member. */
    public void checkVip(ClusterSettings cluster, boolean hasVip) {
        Duration ttl = timing(cluster).ttl();
        boolean vipCanExpire = hasVip && ShortLease.vipCanExpire(ttl);
        if (vipCanExpire && !vipWarningLogged) {
            LOG.warn(
                    "The virtual IP can flap with ttl {}: the kernel removes it when a renewal of the lease is a second late. Run: regentctl edit-config -s ttl={}",
                    ttl.toSeconds(),
                    ShortLease.RECOMMENDED_TTL.toSeconds());
        }
        vipWarningLogged = vipCanExpire;
    }

    private String describe(LeaseTiming timing, boolean ready, List<MemberName> membersWithoutShortLease) {
        String lease = "Leader lease ttl is %d s".formatted(timing.ttl().toSeconds());
        if (!ready) {
            return lease + (beingReplaced ? " while this agent is being replaced" : " while this agent starts");
        }
        if (!membersWithoutShortLease.isEmpty()) {
            return lease + " until all members can keep a short lease; waiting for: " + membersWithoutShortLease
                    + " (Patroni, or an agent that is being replaced)";
        }
        return "%s%s: loop_wait %s s, retry_timeout %s s"
                .formatted(
                        lease,
                        usesWatchdog ? " with the watchdog" : "",
                        LeaseTiming.seconds(timing.loopWait()),
                        LeaseTiming.seconds(timing.retryTimeout()));
    }

    private void logIfChanged(String message) {
        if (!message.isEmpty() && !message.equals(lastLogged)) {
            LOG.info("{}", message);
        }
        lastLogged = message;
    }
}
