package io.regent.agent.execution;

import io.regent.agent.clock.MachineClock;
import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.cycle.FailsafeAnswer;
import io.regent.agent.cycle.FailsafeRound;
import io.regent.agent.decision.outage.LeaderOutage;
import io.regent.agent.decision.table.EndOfCycleTasks;
import io.regent.agent.member.ServerAddress;
import io.regent.agent.view.FailsafeVotes;
import io.regent.agent.view.View;
import io.regent.agent.waiting.TimeLimitedCall;
import io.regent.dcs.Deadline;
import io.regent.dcs.MemberName;
import io.regent.postgres.ListenAddresses;
import io.regent.postgres.wal.Lsn;
import io.regent.restapi.client.FailsafeCaller;
import io.regent.restapi.client.FailsafeCheckAnswer;
import io.regent.restapi.client.MemberApi;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/** Sends {@code POST /failsafe} to all other members in parallel, so that the leader can remain primary while the DCS is unreachable. */
public final class FailsafePoll {

    /** The maximum number of requests to each member in one round. */
    private static final int MAX_REQUESTS_PER_MEMBER = 2;

    private final LiveSettings settings;
    private final Supplier<Optional<ListenAddresses>> listenAddresses;
    private final MachineClock clock;
    private final Supplier<MemberApi> client;

    /** @param listenAddresses where the running server accepts connections */
    public FailsafePoll(
            LiveSettings settings,
            Supplier<Optional<ListenAddresses>> listenAddresses,
            MachineClock clock,
            Supplier<MemberApi> client) {
        this.settings = settings;
        this.listenAddresses = listenAddresses;
        this.clock = clock;
        this.client = client;
    }

    /** A round whose requests stay open until fencing. */
    final class OpenRound {

        private final FailsafeRound round;
        private final SortedMap<MemberName, TimeLimitedCall<FailsafeAnswer>> requests = new TreeMap<>();

        private OpenRound(SortedMap<MemberName, String> voters, FailsafeCaller body, FailsafeRound round) {
            this.round = round;
            MemberApi api = client.get();
            voters.forEach((name, url) ->
                    requests.put(name, TimeLimitedCall.start(clock, () -> answer(api, url, body, round))));
        }

        /** Waits for at most half of the time that was left before fencing. */
        FailsafeVotes votes() {
            return votesBy(Deadline.after(round.sent(), round.responseTimeout()));
        }

        /** Waits again, unless a member has failed the round for good. */
        FailsafeVotes lateVotes(Deadline end) {
            boolean mayPass = requests.values().stream()
                    .allMatch(call -> !call.hasEnded() || answerOf(call) instanceof FailsafeAnswer.Accepted);
            return votesBy(mayPass ? end : new Deadline(clock.nanos()));
        }

        private FailsafeVotes votesBy(Deadline end) {
            var answers = new TreeMap<MemberName, FailsafeAnswer>();
            requests.forEach((name, call) -> {
                var _ = call.endsWithin(end.leftAt(clock.nanos()));
                answers.put(name, answerOf(call));
            });
            return round.evaluate(answers, clock.nanos());
        }

        private static FailsafeAnswer answerOf(TimeLimitedCall<FailsafeAnswer> call) {
            var timedOut = new FailsafeAnswer.NoFailsafeResponse("timed out");
            return call.hasEnded() ? call.resultWithin(Duration.ZERO, timedOut) : timedOut;
        }
    }

    /**
     * Begins a failsafe round; empty if the fencing deadline has passed.
     *
     * @param voters the REST API URL of each member
     * @param until the expiry of the last confirmed lease
     */
    Optional<OpenRound> begin(SortedMap<MemberName, String> voters, View view, Optional<Deadline> until) {
        return FailsafeRound.begin(until, view.settings(), clock.nanos())
                .map(round -> new OpenRound(voters, requestBody(view), round));
    }

    /**
     * Sends a second request if the first fails or has no response after half of the time; the request is idempotent. The first stays open, because
     * a busy member may need more than half of the time for any request.
     */
    private FailsafeAnswer answer(MemberApi api, String url, FailsafeCaller body, FailsafeRound round) {
        var response = new CompletableFuture<FailsafeCheckAnswer>();
        var unanswered = new AtomicInteger();
        Function<Duration, TimeLimitedCall<FailsafeCheckAnswer>> send = limit -> TimeLimitedCall.start(clock, () -> {
            FailsafeCheckAnswer answer = api.checkFailsafe(url, body, limit);
            if (!(answer instanceof FailsafeCheckAnswer.NotResponding)
                    || unanswered.incrementAndGet() == MAX_REQUESTS_PER_MEMBER) {
                response.complete(answer);
            }
            return answer;
        });
        var _ = send.apply(round.fencedAt().leftAt(round.sent()))
                .endsWithin(round.responseTimeout().dividedBy(MAX_REQUESTS_PER_MEMBER));
        Duration left = round.fencedAt().leftAt(clock.nanos());
        if (!response.isDone() && left.isPositive()) {
            var _ = send.apply(left);
        }
        FailsafeCheckAnswer last = clock.withTimeout(response, left, new FailsafeCheckAnswer.NotResponding("timed out"))
                .join();
        return switch (last) {
            case FailsafeCheckAnswer.Accepted(Optional<Duration> promiseDuration, Optional<Lsn> lsn) ->
                new FailsafeAnswer.Accepted(promiseDuration.orElse(round.ttl()), lsn);
            case FailsafeCheckAnswer.Refused(String reason) -> new FailsafeAnswer.Refused(reason);
            case FailsafeCheckAnswer.NotResponding(String cause) -> new FailsafeAnswer.NoFailsafeResponse(cause);
        };
    }

    private FailsafeCaller requestBody(View view) {
        return new FailsafeCaller(
                view.me(),
                Optional.of(ServerAddress.url(view, settings, listenAddresses.get())),
                Optional.of(settings.file().restapi().apiUrl()),
                new TreeMap<>(EndOfCycleTasks.slotLsns(view)),
                LeaderOutage.successorsInFailsafeMode(view));
    }
}
