package io.regent.agent.observation;

import io.regent.agent.clock.Clocks;
import io.regent.dcs.Deadline;
import io.regent.restapi.StatusSource;
import io.regent.restapi.client.MemberApi;
import io.regent.restapi.client.MemberRequest;
import io.regent.restapi.client.MemberStatus;
import io.regent.restapi.client.RestAnswer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares this host's clock with those of the other members, through their health checks. It writes nothing to the DCS. */
public final class ClockProbe extends MemberProbe {
    private static final Logger LOG = LoggerFactory.getLogger(ClockProbe.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration INTERVAL_WHILE_CONFIRMED = Duration.ofMinutes(10);

    private final Clocks clocks;
    private final Supplier<? extends MemberApi> members;
    private Deadline nextComparison;
    private boolean wasInDoubt;

    public ClockProbe(Clocks clocks, StatusSource status, Supplier<? extends MemberApi> members) {
        super(clocks.monotonic(), "clock probe", () -> INTERVAL, status);
        this.clocks = clocks;
        this.members = members;
        this.nextComparison = new Deadline(clock.nanos());
    }

    @Override
    void check() {
        long now = clock.nanos();
        if (!clocks.wall().isConfirmed() || nextComparison.passedAt(now)) {
            nextComparison = Deadline.after(now, INTERVAL_WHILE_CONFIRMED);
            clocks.wall().compareWith(timesOfOthers());
        }
        Optional<String> doubt = clocks.wall().doubt();
        if (doubt.isPresent() && !wasInDoubt) {
            LOG.warn("{}. This member takes no base backups meanwhile. Check: timedatectl", doubt.get());
        } else if (doubt.isEmpty() && wasInDoubt) {
            LOG.info("This host's clock is trusted again");
        }
        wasInDoubt = doubt.isPresent();
    }

    private List<Instant> timesOfOthers() {
        return otherMembers()
                .flatMap(member -> member.apiUrl().stream())
                .map(url ->
                        members.get().send(MemberRequest.to(MemberRequest.Method.GET, url, "health"), TIMEOUT, TIMEOUT))
                .flatMap(answer -> timeIn(answer).stream())
                .toList();
    }

    /** A member that knows a leader has read the DCS within {@code ttl}, so the time of that reading is current. Patroni reports it too. */
    static Optional<Instant> timeIn(RestAnswer answer) {
        return MemberStatus.in(answer)
                .filter(member -> !member.clusterUnlocked() && !member.failsafeModeIsActive())
                .flatMap(MemberStatus::dcsLastSeen)
                .filter(second -> second > 0 && second < Instant.MAX.getEpochSecond())
                .map(Instant::ofEpochSecond);
    }
}
