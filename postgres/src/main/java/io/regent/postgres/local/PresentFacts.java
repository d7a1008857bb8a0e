package io.regent.postgres.local;

import io.regent.postgres.PostgresSettings;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.sql.Monitor;
import io.regent.postgres.sql.SessionFailure;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Asks the server what it is doing at this moment, for callers outside the cycle: one after the other, on one session of their own. If that
 * login is refused, they use the HA cycle's session, because the leader race needs their answer.
 */
final class PresentFacts {

    /** Other members wait for two seconds in all. */
    private static final Duration LIMIT = Duration.ofSeconds(1);

    private final Monitor monitor = new Monitor(settings -> LIMIT);
    private final ReentrantLock turn = new ReentrantLock(true);
    private final EndOfLog endOfLog;

    PresentFacts(EndOfLog endOfLog) {
        this.endOfLog = endOfLog;
    }

    /**
     * Empty when the server does not answer, or when those who asked before take all the time. A standby whose log may be longer than it says tells
     * nothing either: who compares positions would take it for one that has nothing more.
     */
    Optional<ServerFacts> ask(PostgresSettings settings) throws InterruptedException {
        if (!turn.tryLock(LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
            return Optional.empty();
        }
        try {
            Optional<ServerFacts> facts = switch (monitor.ask(settings, Map.of())) {
                case Monitor.Answer.Known(ServerFacts known) -> Optional.of(known);
                case Monitor.Answer.Failed(SessionFailure failure)
                when failure.login().isPresent() -> monitor.askInOfferedSession(settings);
                case Monitor.Answer.NotAccepting _, Monitor.Answer.Failed _ -> Optional.empty();
            };
            return facts.isEmpty()
                    ? facts
                    : Optional.of(endOfLog.addedTo(facts.get(), settings)).filter(ServerFacts::knowsEndOfLog);
        } finally {
            turn.unlock();
        }
    }

    void close() {
        monitor.close();
    }
}
