package io.regent.agent.cycle;

import io.regent.agent.view.FailsafeVotes;
import io.regent.agent.view.Settings;
import io.regent.dcs.Deadline;
import io.regent.dcs.MemberName;
import io.regent.postgres.wal.Lsn;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One failsafe check of all members. The leader waits for it for half of the time left until PostgreSQL is fenced; the
 * other half is reserved for a last renewal and a demotion. Responses after the fencing deadline are ignored.
 *
 * @param sent when the check began; a success extends the leadership from this time
 * @param fencedAt when PostgreSQL is fenced unless the check succeeds
 * @param ttl this member's ttl; a member that reports a shorter one shortens the extension
 */
public record FailsafeRound(long sent, Deadline fencedAt, Duration ttl) {

    /**
     * Starts a check; empty if the fencing deadline has passed.
     *
     * @param until when the leader lease, or its last failsafe extension, expires
     */
    public static Optional<FailsafeRound> begin(Optional<Deadline> until, Settings settings, long now) {
        return until.map(end -> new FailsafeRound(now, end.minus(settings.fenceMargin()), settings.ttl()))
                .filter(round -> !round.fencedAt.passedAt(now));
    }

    /** How long the leader waits for the responses, including retries. */
    public Duration responseTimeout() {
        return fencedAt.leftAt(sent).dividedBy(2);
    }

    /** Evaluates the responses. The check succeeds only if every member accepted in time. */
    public FailsafeVotes evaluate(Map<MemberName, FailsafeAnswer> answers, long now) {
        var reasons = new TreeMap<MemberName, String>();
        var lsns = new TreeMap<MemberName, Lsn>();
        Duration shortestPromise = ttl;
        for (Map.Entry<MemberName, FailsafeAnswer> answer : answers.entrySet()) {
            switch (answer.getValue()) {
                case FailsafeAnswer.Accepted(Duration promised, Optional<Lsn> reportedLsn) -> {
                    shortestPromise = promised.compareTo(shortestPromise) < 0 ? promised : shortestPromise;
                    reportedLsn.ifPresent(lsn -> lsns.put(answer.getKey(), lsn));
                }
                case FailsafeAnswer.Refused(String reason) -> reasons.put(answer.getKey(), reason);
                case FailsafeAnswer.NoFailsafeResponse(String cause) -> reasons.put(answer.getKey(), cause);
            }
        }
        Deadline extension = Deadline.after(sent, shortestPromise);
        boolean late = fencedAt.passedAt(now) || extension.passedAt(now);
        return late || !reasons.isEmpty()
                ? new FailsafeVotes.Refused(reasons)
                : new FailsafeVotes.Accepted(extension, lsns);
    }
}
