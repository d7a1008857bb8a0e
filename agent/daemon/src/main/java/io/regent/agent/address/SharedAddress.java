package io.regent.agent.address;

import io.regent.agent.clock.Alarm;
import io.regent.agent.clock.MachineClock;
import io.regent.dcs.Deadline;
import io.regent.settings.VipSettings;
import io.regent.settings.values.HostAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Addresses that this host has while it holds a lease. Their end is the kernel's to keep: each renewal of the lease moves it, and nothing
 * of ours has to live for it to come.
 *
 * <p>Any thread may call. A thread of its own touches the network, which may hang while somebody else configures it; only {@link #lower}
 * waits for that one, and not for long.
 */
public final class SharedAddress implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SharedAddress.class);
    private static final Deadline NEVER = new Deadline(Long.MAX_VALUE);
    /** The kernel looks for addresses that have ended, but never twice within a second (check_lifetime in devinet.c). */
    private static final Duration KERNEL_IS_LATE = Duration.ofSeconds(1);

    /**
     * The kernel counts whole seconds from the moment at which it is told. So it is told once more when the rest of the lease has no fraction left
     * but this: the address is to outlive the server, whose end clients hear of only as long as it is there.
     */
    private static final Duration FRACTION = Duration.ofMillis(100);
    /** A pause has no end that an agent could know. Still an end, by which the next agent knows the address for one of ours. */
    private static final Duration FOR_LONG = Duration.ofDays(3_650);

    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /**
     * @param until when the lease ends; empty when it is not ours
     * @param serves whether an address that is not there is put up
     */
    private record Claim(Optional<Deadline> until, boolean serves) {

        static final Claim NONE = new Claim(Optional.empty(), false);
    }

    private final HostAddresses host;
    private final Supplier<Optional<VipSettings.AddressSet>> wanted;
    private final MachineClock clock;
    private final List<CompletableFuture<Boolean>> askers = new ArrayList<>();
    private Claim claim = Claim.NONE;
    private Optional<Claim> carriedOut = Optional.empty();
    private boolean due;
    private boolean closed;
    private @Nullable Alarm alarm;
    /** What the thread has put up, or found. */
    private Optional<VipSettings.AddressSet> known = Optional.empty();

    private Deadline again = NEVER;
    private Deadline lastMoment = NEVER;
    private final Set<HostAddress> immovable = new HashSet<>();
    private String complaint = "";

    /**
     * Addresses that are not touched yet.
     *
     * @param wanted with the settings of the moment; where there are none nothing is done
     */
    public SharedAddress(HostAddresses host, Supplier<Optional<VipSettings.AddressSet>> wanted, MachineClock clock) {
        this.host = host;
        this.wanted = wanted;
        this.clock = clock;
    }

    /** The lease lasts until then, and what is up stays so long. */
    public synchronized void heldUntil(Deadline until) {
        claim(new Claim(Optional.of(until), claim.serves()));
    }

    /** The cluster is paused: the server goes on with or without the lease, and what is up stays with it. */
    public synchronized void heldInPause() {
        heldUntil(Deadline.after(clock.nanos(), FOR_LONG));
    }

    /** Clients are served from now on. Means nothing without a lease. */
    public synchronized void serves() {
        if (claim.until().isPresent() && !claim.serves()) {
            claim(new Claim(claim.until(), true));
        }
    }

    /** The lease is gone, or was never ours. */
    public synchronized void drop() {
        if (!Optional.of(Claim.NONE).equals(carriedOut)) {
            claim(Claim.NONE);
        }
    }

    /**
     * The lease is about to be given up.
     *
     * @return whether the address is gone, so that another host may have it
     */
    public boolean lower() {
        var gone = new CompletableFuture<Boolean>();
        synchronized (this) {
            askers.add(gone);
            if (!claim(Claim.NONE)) {
                askers.clear();
                return true;
            }
        }
        return clock.limited(gone, PATIENCE, false).join();
    }

    /** Ends the thread, and leaves the addresses as they are. */
    @Override
    public synchronized void close() {
        closed = true;
        if (alarm != null) {
            alarm.ring();
        }
    }

    /** Whether there is anything to do: not where nobody ever asked for an address. */
    private boolean claim(Claim next) {
        if (closed || (alarm == null && wanted.get().isEmpty())) {
            return false;
        }
        claim = next;
        carriedOut = Optional.empty();
        due = true;
        if (alarm == null) {
            Alarm fresh = clock.alarm();
            alarm = fresh;
            clock.thread("address", () -> work(fresh)).start();
        } else {
            alarm.ring();
        }
        return true;
    }

    private void work(Alarm bell) {
        while (true) {
            @Nullable Claim next;
            List<CompletableFuture<Boolean>> answers;
            synchronized (this) {
                if (closed) {
                    return;
                }
                next = due ? claim : null;
                due = false;
                answers = List.copyOf(askers);
                askers.clear();
            }
            if (next == null) {
                bell.sleepUntil(again.compareTo(lastMoment) < 0 ? again : lastMoment);
                if (lastMoment.passedAt(clock.nanos())) {
                    end();
                } else if (again.passedAt(clock.nanos())) {
                    extend();
                }
            } else {
                lastMoment = next.until().map(end -> end.minus(FRACTION)).orElse(NEVER);
                boolean done = carryOut(next);
                answers.forEach(answer -> answer.complete(done));
            }
        }
    }

    /** Nothing that fails may end the thread; the next renewal tries again. */
    private boolean carryOut(Claim next) {
        try {
            Optional<VipSettings.AddressSet> now = wanted.get();
            if (!now.equals(known)) {
                settle(known, Claim.NONE);
                known = now;
            }
            settle(now, next);
            complaint = "";
            isCarriedOut(next);
            return true;
        } catch (IOException | RuntimeException e) {
            complain("The address of the section vip cannot be moved: " + e.getMessage());
            return false;
        }
    }

    private synchronized void isCarriedOut(Claim done) {
        if (!due) {
            carriedOut = Optional.of(done);
        }
        again = done.until()
                .map(end -> end.minus(FRACTION.dividedBy(2)))
                .map(end -> Deadline.after(
                        clock.nanos(),
                        Duration.ofNanos(end.leftAt(clock.nanos()).toNanosPart())))
                .orElse(NEVER);
    }

    /** Whoever wakes up too late would shorten what there is. */
    private void extend() {
        again = NEVER;
        Claim now = present();
        boolean inTime = now.until()
                .filter(end -> end.leftAt(clock.nanos()).toNanosPart() < FRACTION.toNanos())
                .isPresent();
        if (inTime) {
            carryOut(now);
            again = NEVER;
        }
    }

    /** The kernel does not count the time in which the machine was suspended, and the supervisor acts only where it has a primary to end. */
    private void end() {
        lastMoment = NEVER;
        carryOut(present());
        again = NEVER;
    }

    private synchronized Claim present() {
        return claim;
    }

    /** Once, and not with each renewal. */
    private void complain(String text) {
        if (!complaint.equals(text)) {
            LOG.error("{}", text);
        }
        complaint = text;
    }

    private void settle(Optional<VipSettings.AddressSet> shared, Claim now) throws IOException {
        if (shared.isEmpty()) {
            return;
        }
        var failures = new ArrayList<IOException>();
        for (HostAddress address : shared.orElseThrow().addresses()) {
            try {
                settle(shared.orElseThrow().networkInterface(), address, now);
            } catch (IOException e) {
                failures.add(new IOException(address + ": " + e.getMessage(), e));
            }
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    private void settle(String networkInterface, HostAddress address, Claim now) throws IOException {
        Duration lifetime = now.until()
                .map(end -> Duration.ofSeconds(
                        end.leftAt(clock.nanos()).minus(KERNEL_IS_LATE).toSeconds()))
                .orElse(Duration.ZERO);
        switch (host.look(address)) {
            case ABSENT -> {
                if (now.serves() && lifetime.isPositive()) {
                    host.put(networkInterface, address, lifetime);
                    LOG.info("Clients find this server at {} on {}", address, networkInterface);
                }
            }
            case FOR_A_WHILE -> {
                if (lifetime.isPositive()) {
                    host.put(networkInterface, address, lifetime);
                } else {
                    host.remove(networkInterface, address);
                    LOG.info("{} is no longer on {}", address, networkInterface);
                }
            }
            case FOR_GOOD -> {
                if (immovable.add(address)) {
                    LOG.error("{} of the section vip belongs to this host for good, and cannot move", address);
                }
            }
        }
    }
}
