package io.regent.postgres.local;

import io.regent.postgres.Outcome;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.server.ConditionWait;
import io.regent.postgres.server.LinuxServerProcess;
import io.regent.postgres.sql.Queries;
import io.regent.postgres.wal.Timeline;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the old upstream of a standby from outdating the comparison with the new one (decision 19).
 *
 * @param compared the standby's timeline before the comparison
 */
record Detachment(PostgresSettings settings, LinuxServerProcess process, Timeline compared) {

    private static final Logger LOG = LoggerFactory.getLogger(Detachment.class);

    /** Too short for the upstream to be promoted and to lose the leader lease again. */
    private static final Duration JUST_NOW = Duration.ofSeconds(2);

    private static final Duration LIMIT = Duration.ofSeconds(10);

    /** An upstream that has sent WAL just now and no newer timeline has none. That spares a switchover the additional reload. */
    boolean isNeeded() {
        return !data().hasWrittenWalWithin(JUST_NOW, Instant.now()) || data().knowsTimelineAfter(compared);
    }

    /** Waits until a standby that was told to follow nobody has no WAL receiver, and starts none. */
    Outcome await() throws InterruptedException, SQLException {
        ConditionWait wait = ConditionWait.of(LIMIT);
        while (Queries.upstream(settings).isPresent() || process.hasReceiver()) {
            if (wait.isOver()) {
                return new Outcome.Failed(
                        "the standby did not disconnect from its previous upstream within %d s of the reload; see the server log"
                                .formatted(LIMIT.toSeconds()));
            }
            wait.pause();
        }
        return new Outcome.Done();
    }

    /** Whether the detached standby may follow the server that it was compared with. */
    boolean comparisonHolds() {
        boolean outdated = data().knowsTimelineAfter(compared);
        if (outdated) {
            LOG.info(
                    "The standby has the history of a timeline newer than {}; checking for divergence again before it follows the leader",
                    compared.number());
        }
        return !outdated;
    }

    private DataDirectory data() {
        return new DataDirectory(settings.dataDir());
    }
}
