package io.regent.agent.execution;

import io.regent.agent.address.SharedAddress;
import io.regent.agent.cycle.Fence;
import io.regent.agent.cycle.LeaseHolder;
import io.regent.agent.cycle.WatchdogGuard;
import io.regent.agent.decision.Decision;
import io.regent.agent.fence.Supervision;
import io.regent.agent.member.PublishedStatus;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.agent.waiting.LeaseKeeper;
import io.regent.dcs.Deadline;
import io.regent.dcs.MonotonicClock;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.watchdog.WatchdogState;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lease and what hangs on it: the fence timer, the supervisor, the watchdog, the health answers and the address that clients know. All move the
 * moment a lease is confirmed, or all members have consented to do without, and nothing else moves them forward.
 */
public final class Leadership {

    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

    private final LeaseHolder lease;
    private final Fence fence;
    private final Supervision supervisor;
    private final WatchdogGuard watchdog;
    private final SharedAddress address;
    private final PublishedStatus board;
    private final LeaseKeeper keeper;
    private final MonotonicClock clock;
    private final LongConsumer whenConsented;

    /**
     * @param whenConsented told when the members were asked who then consented, in nanoseconds of the clock
     */
    public Leadership(
            LeaseHolder lease,
            Fence fence,
            Supervision supervisor,
            WatchdogGuard watchdog,
            SharedAddress address,
            PublishedStatus board,
            LeaseKeeper keeper,
            MonotonicClock clock,
            LongConsumer whenConsented) {
        this.lease = lease;
        this.fence = fence;
        this.supervisor = supervisor;
        this.watchdog = watchdog;
        this.address = address;
        this.board = board;
        this.keeper = keeper;
        this.clock = clock;
        this.whenConsented = whenConsented;
    }

    /** Until when the lease was confirmed; the point may have passed. Any thread may ask. */
    public Optional<Deadline> until() {
        return lease.until();
    }

    /** Whether the lease is ours at this very moment. Any thread may ask. */
    public boolean isHeld() {
        return isHeldFor(Duration.ZERO);
    }

    /** Whether the lease is ours at this very moment, and for the margin to come. Any thread may ask. */
    boolean isHeldFor(Duration margin) {
        return until().filter(end -> !end.minus(margin).passedAt(clock.nanos())).isPresent();
    }

    /** The server was stopped and will be started as a standby: the fence has nothing to end. Any thread may say so. */
    void serverIsStopped() {
        disarm();
        address.drop();
        watchdog.serverIsDown();
    }

    /** No session is left that could commit, and none can begin: the watchdog may rest. Any thread may say so. */
    void nothingCanCommit() {
        watchdog.serverIsDown();
    }

    /** What can be expected of the watchdog. */
    public WatchdogState watchdog() {
        return watchdog.state();
    }

    /** Starts the watchdog, if it can be had. */
    WatchdogState armWatchdog(View view) {
        WatchdogState state = watchdog.arm(view);
        if (state instanceof WatchdogState.Unusable(String reason)) {
            LOG.warn("There is no watchdog: {}", reason);
        }
        return state;
    }

    /** The end of a cycle: the watchdog rests when nothing is left that it is for, and clients find whoever serves them. */
    void settle(View view, Decision decision) {
        watchdog.settle(view, decision);
        if (!(view.lease() instanceof Lease.Mine)) {
            keeper.letGo(LeaseKeeper.Kept.LEADER_KEY);
        }
        if (isHeld()) {
            if (isServing(view)) {
                address.serves();
            }
        } else if (!(view.paused() && view.isPrimary()) || view.lease() instanceof Lease.Theirs) {
            address.drop();
        }
    }

    /** A read-only leader has readers. */
    private static boolean isServing(View view) {
        return view.isPrimary() || (!view.wantsPrimary() && view.postgres() instanceof PostgresState.Running);
    }

    /** The server has become a primary. Any thread may say so. */
    void serverIsWritable() {
        address.serves();
    }

    /** A server is about to be started that may accept writes. Any thread may say so. */
    void serverStarts() {
        supervisor.serverStarts();
    }

    /** The store was read, and shows that the lease is another's; the health answers change at once. */
    public void forget() {
        lease.forget();
        keeper.letGo(LeaseKeeper.Kept.LEADER_KEY);
        address.drop();
        stepDown();
    }

    /** The store was read, and shows that nobody holds the lease; the consent of all members outlasts that. */
    void vacant() {
        lease.vacant();
        keeper.letGo(LeaseKeeper.Kept.LEADER_KEY);
        if (!isHeld()) {
            stepDown();
        }
    }

    /**
     * Takes the fence away from a server that was seen not to accept writes, or that an operator runs. A server that nobody
     * could look at keeps it.
     */
    void relax(View view) {
        boolean harmless = switch (view.postgres()) {
            case PostgresState.Running(ServerFacts facts) -> facts.role() == Role.STANDBY;
            case PostgresState.Stopped _, PostgresState.HalfDone _ -> true;
            case PostgresState.Starting _,
                    PostgresState.Unresponsive _,
                    PostgresState.NoData _,
                    PostgresState.UnreadableData _ -> false;
        };
        boolean becoming = view.work() instanceof BackgroundWork.Running running
                && running.task().mayConcealAPromotion();
        if (view.paused()) {
            disarm();
        } else if (harmless && !becoming) {
            fence.disarm();
            supervisor.standbySeen();
        }
    }

    private void disarm() {
        fence.disarm();
        supervisor.disarm();
    }

    /** Extends the lease. A shorter ttl holds from before the store can have it, because the answer may never come. */
    Lease renew(View view) {
        Deadline end = Deadline.after(clock.nanos(), view.settings().ttl());
        if (until().filter(known -> known.compareTo(end) > 0).isPresent()) {
            endsAt(end, view);
        }
        long sent = clock.nanos();
        return kept(learned(lease.renew(view.settings().ttl()), view), sent, view);
    }

    /** Takes the vacant lease. */
    Lease acquire(View view) {
        long sent = clock.nanos();
        return kept(learned(lease.acquire(view.settings().ttl()), view), sent, view);
    }

    /** What the table has had confirmed is kept while the loop waits, until a turn ends without a confirmation of its own. */
    private Lease kept(Lease answer, long sent, View view) {
        if (answer instanceof Lease.Mine) {
            keeper.keep(LeaseKeeper.Kept.LEADER_KEY, sent, view.settings().timing(), () -> prolonged(view));
        } else {
            keeper.letGo(LeaseKeeper.Kept.LEADER_KEY);
        }
        return answer;
    }

    /** The view may be that of the last turn: it moves what is there, and makes nobody a leader again who has stepped down since. */
    private boolean prolonged(View view) {
        if (!isHeld()) {
            return false;
        }
        Lease answer = lease.renew(view.settings().ttl());
        if (!(answer instanceof Lease.Mine(Deadline until))) {
            learned(answer, view);
            return false;
        }
        board.stillLeading(until);
        guardUntil(until, view);
        return true;
    }

    /** This node leads no more, or is about to stop leading: the health answers change at once. */
    void stepDown() {
        board.notLeading();
    }

    /** Without the lease the VIP goes at once: the end of this HA cycle may wait for a slow DCS, while another member is promoted. */
    void demotionBegins() {
        stepDown();
        if (!isHeld()) {
            address.drop();
        }
    }

    /** Gives the lease up. The server cannot commit any more. While the clients' address is here nobody else may lead. */
    public void release() {
        keeper.letGo(LeaseKeeper.Kept.LEADER_KEY);
        stepDown();
        board.noPrimaryAnyMore();
        if (address.lower()) {
            lease.release();
        } else {
            LOG.error("The lease is kept until the address of the section vip is gone");
        }
        disarm();
        watchdog.serverIsDown();
    }

    /** All members consent that this node leads until then, although the store is silent. */
    void consented(Deadline until, View view, long asked) {
        lease.consented(until);
        whenConsented.accept(asked);
        confirmed(until, view);
    }

    /** Silence leaves the fence where it was, unless a shorter ttl was asked for. */
    private Lease learned(Lease answer, View view) {
        switch (answer) {
            case Lease.Mine(Deadline until) -> confirmed(until, view);
            case Lease.Unanswered _ -> lease.until().ifPresent(until -> endsAt(until, view));
            case Lease.Lost _ -> {
                stepDown();
                address.drop();
            }
            case Lease.Vacant _, Lease.Claimed _, Lease.Theirs _ -> {}
        }
        return answer;
    }

    private void endsAt(Deadline until, View view) {
        board.leadingAtMost(until);
        fenceAt(until, view);
        watchdog.shortened(until);
    }

    private void confirmed(Deadline until, View view) {
        if (!isBeingDemoted(view)) {
            board.leading(until);
        }
        guardUntil(until, view);
    }

    private void guardUntil(Deadline until, View view) {
        fenceAt(until, view);
        if (!view.paused()) {
            watchdog.confirmed(until);
        }
    }

    /** The lease is kept until the server is down, and nobody is to be sent there meanwhile. */
    private static boolean isBeingDemoted(View view) {
        boolean stops = view.work() instanceof BackgroundWork.Running running && running.task() == Task.DEMOTE;
        return stops || view.memory().server().steppingDown();
    }

    private void fenceAt(Deadline until, View view) {
        if (!view.paused()) {
            fence.arm(until.minus(view.settings().fenceMargin()));
            supervisor.arm(until.minus(view.settings().supervisorMargin()));
            address.heldUntil(until);
        } else {
            address.heldInPause();
        }
    }
}
