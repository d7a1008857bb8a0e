package io.regent.agent.member;

import io.regent.agent.clock.MachineClock;
import io.regent.agent.waiting.TimeLimitedCall;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.WorkProgress;
import io.regent.restapi.PresentStatusSource;
import io.regent.restapi.ServerStatus;
import io.regent.restapi.StatusSnapshot;
import io.regent.restapi.StatusSource;
import io.regent.restapi.client.RenewalDelay;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the API answers from, for those who need to know where the log of the server ends at this moment. The last cycle's look is up
 * to {@code loop_wait} old: on a busy cluster a candidate would seem to lag, and after a failure a member would seem to have less
 * than it acknowledged.
 */
public final class PresentStatus implements PresentStatusSource {

    /** Less than the two seconds that other members wait, so that what else is known reaches them. */
    private static final Duration LIMIT = Duration.ofMillis(1_500);

    private final MachineClock clock;
    private final StatusSource published;
    private final Supplier<Optional<ServerFacts>> server;
    private final Supplier<Optional<WorkProgress>> work;
    private final Supplier<Map<String, String>> addresses;
    private final Supplier<RenewalDelay> delay;

    /**
     * @param server asks the server; may take its time
     * @param work how far the work is that keeps the server away
     * @param addresses those that clients know, and this host has
     */
    public PresentStatus(
            MachineClock clock,
            StatusSource published,
            Supplier<Optional<ServerFacts>> server,
            Supplier<Optional<WorkProgress>> work,
            Supplier<Map<String, String>> addresses,
            Supplier<RenewalDelay> delay) {
        this.clock = clock;
        this.published = published;
        this.server = server;
        this.work = work;
        this.addresses = addresses;
        this.delay = delay;
    }

    @Override
    public RenewalDelay renewalDelay() {
        return delay.get();
    }

    @Override
    public Map<String, String> addresses() {
        return addresses.get();
    }

    @Override
    public StatusSnapshot snapshot() {
        return published.snapshot();
    }

    /**
     * A server that said nothing at the last look is not asked; one that did and says nothing now is unknown. That goes for one that is being
     * stopped as well: while its end hangs in a disk, nobody would take its place for a primary that is still alive.
     */
    @Override
    public StatusSnapshot present() {
        if (published.snapshot().server().facts().isEmpty()) {
            return published.snapshot().with(work.get());
        }
        Optional<ServerFacts> facts = TimeLimitedCall.ask(clock, server).within(LIMIT, Optional.empty());
        StatusSnapshot last = published.snapshot();
        return last.server().facts().isPresent() ? last.with(answered(last.server(), facts)) : last;
    }

    private static ServerStatus answered(ServerStatus last, Optional<ServerFacts> facts) {
        return facts.isPresent()
                ? new ServerStatus(last.state(), last.remembered(), facts, last.pendingRestart())
                : new ServerStatus(
                        last.state().filter(state -> !last.isRunning()),
                        last.remembered(),
                        Optional.empty(),
                        List.of());
    }
}
