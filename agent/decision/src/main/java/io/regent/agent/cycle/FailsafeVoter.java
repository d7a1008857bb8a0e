package io.regent.agent.cycle;

import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.FailsafeLeader;
import io.regent.agent.view.FailsafeNotice;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.Cluster;
import io.regent.dcs.Deadline;
import io.regent.dcs.MemberName;
import io.regent.dcs.MonotonicClock;
import io.regent.postgres.Role;
import java.time.Duration;
import java.util.Optional;

/**
 * This member's voice in the failsafe mode: either it promises a leader not to lead for {@code ttl}, or it asks for the lease
 * itself, never both. Both go through here, under one lock that is held for no more than a few comparisons.
 *
 * <p>The loop's thread races and settles; requests of leaders come in on any thread.
 */
public final class FailsafeVoter {

    /** What a leader is told. */
    public sealed interface Vote {

        /** Yes, and this member will not lead for so long. */
        record Accepted(Duration holds) implements Vote {}

        /** The mode is off here. */
        record Off() implements Vote {}

        /** This member is a primary, or may become one. */
        record Leading() implements Vote {}

        /** No, for another reason. */
        record Refused(String why) implements Vote {}
    }

    private final MonotonicClock clock;
    private final MemberName me;

    private Optional<Duration> holds = Optional.empty();
    private boolean settled;
    private boolean primary;
    private boolean racing;
    private boolean releasing;
    private Optional<Deadline> claimedUntil = Optional.empty();
    private Optional<MemberName> leaderSeen = Optional.empty();
    private long leaderSeenAt;

    /** A read that is older may be from before a promotion that this member has missed. A real rival refuses by itself. */
    private Duration loopWait = Duration.ZERO;

    private Optional<FailsafeNotice> notice = Optional.empty();
    private long promisedAt;

    public FailsafeVoter(MonotonicClock clock, MemberName me) {
        this.clock = clock;
        this.me = me;
    }

    /** Answers a leader, and remembers it when the answer is yes. */
    public synchronized Vote answer(FailsafeLeader leader) {
        long now = clock.nanos();
        if (!settled) {
            return new Vote.Refused("the agent is starting or stopping");
        }
        if (holds.isEmpty()) {
            return new Vote.Off();
        }
        if (primary || racing || claimedUntil.filter(end -> !end.passedAt(now)).isPresent()) {
            return new Vote.Leading();
        }
        Optional<MemberName> other =
                leaderSeen.filter(name -> !name.equals(leader.name()) && now - leaderSeenAt < loopWait.toNanos());
        if (other.isPresent() || leader.name().equals(me)) {
            return new Vote.Refused("the leader is " + other.orElse(me));
        }
        Duration promised = holds.orElseThrow();
        promisedAt = now;
        notice = Optional.of(new FailsafeNotice(leader, Deadline.after(now, promised)));
        return new Vote.Accepted(promised);
    }

    /** The promise that binds this member now. */
    public synchronized Optional<FailsafeNotice> notice() {
        notice = notice.filter(given -> given.isActiveAt(clock.nanos()));
        return notice;
    }

    /**
     * The store was read. A leader that has given the lease away itself holds nobody to a promise that was made before: its server has written
     * its last record.
     *
     * @param asked when the reading began, in nanoseconds of the clock
     */
    public synchronized void saw(Cluster cluster, Duration ttl, long asked) {
        leaderSeen = cluster.leader();
        leaderSeenAt = asked;
        if (cluster.isLedBy(me)) {
            claimedUntil = Optional.of(Deadline.after(clock.nanos(), ttl));
        }
        Optional<MemberName> released = FailsafeNotice.released(cluster);
        notice = notice.filter(given -> promisedAt >= asked
                || released.filter(given.leader().name()::equals).isEmpty());
    }

    /** The store did not answer: what it showed before may not be so any more. */
    public synchronized void sawNothing() {
        leaderSeen = Optional.empty();
    }

    /**
     * Before the lease is asked for. From then on no leader gets a yes, until {@link #raced} says what came of it.
     *
     * @return whether the lease may be asked for; not while a promise binds
     */
    public synchronized boolean race() {
        racing = notice().isEmpty();
        return racing;
    }

    /** After the lease was asked for; a request that was not answered may have been granted, or may still be. */
    public synchronized void raced(Lease answer, Duration ttl) {
        racing = false;
        claimedUntil = switch (answer) {
            case Lease.Mine(Deadline until) -> Optional.of(until);
            case Lease.Unanswered _ -> Optional.of(Deadline.after(clock.nanos(), ttl));
            case Lease.Lost _, Lease.Vacant _, Lease.Theirs _, Lease.Claimed _ -> Optional.empty();
        };
    }

    /** At the end of each cycle: what this member is by now, and how long its promises last. */
    public synchronized void settle(View view) {
        settled = true;
        loopWait = view.settings().loopWait();
        holds = Optional.of(view.settings().ttl()).filter(ttl -> view.settings().failsafe());
        if (releasing) {
            // the view is from before the release
            releasing = false;
            return;
        }
        primary = view.isPrimary() || isBecomingPrimary(view);
        claimedUntil = switch (view.lease()) {
            case Lease.Mine(Deadline until) -> Optional.of(until);
            case Lease.Unanswered _, Lease.Claimed _ -> claimedUntil;
            case Lease.Vacant _, Lease.Lost _, Lease.Theirs _ -> Optional.empty();
        };
    }

    /**
     * Before the lease is released; the server cannot commit any more. This member may consent to its successor at once: it leads again only after
     * {@link #saw} or {@link #race}, and a promise given until then is kept.
     */
    public synchronized void releases() {
        releasing = true;
        primary = false;
        claimedUntil = Optional.empty();
        leaderSeen = Optional.empty();
    }

    /**
     * This agent ends: no leader gets a yes from now on.
     *
     * @return whether no promise binds this member any more
     */
    public synchronized boolean retire() {
        settled = false;
        return notice().isEmpty();
    }

    private static boolean isBecomingPrimary(View view) {
        boolean wasStandby =
                view.memory().server().lastRole().filter(Role.STANDBY::equals).isPresent();
        return view.work() instanceof BackgroundWork.Running running
                && running.task().mayLeaveAPrimary()
                && !(running.task() == Task.RESTART && wasStandby);
    }
}
