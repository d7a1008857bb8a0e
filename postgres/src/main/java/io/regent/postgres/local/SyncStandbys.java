package io.regent.postgres.local;

import io.regent.postgres.CommitLevel;
import io.regent.postgres.Outcome;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.SyncFacts;
import io.regent.postgres.SyncNames;
import io.regent.postgres.directory.ConfigurationFiles;
import io.regent.postgres.parameters.GucText;
import io.regent.postgres.server.ConditionWait;
import io.regent.postgres.server.LinuxServerProcess;
import io.regent.postgres.sql.Queries;
import io.regent.postgres.sql.Sessions;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Optional;

/**
 * Whom commits wait for, as the agent wants it. The names live in the generated configuration, and nowhere else: an agent that
 * starts anew finds there what it wanted before. Nothing is done by {@code ALTER SYSTEM}.
 */
final class SyncStandbys {

    private static final Duration LIMIT = Duration.ofSeconds(5);
    /**
     * The server's own processes take a reload one after the other, and none of them says when. A process that sends the log may
     * release a commit by the old names until then.
     */
    private static final Duration SETTLING = Duration.ofMillis(200);

    private static final int KNOWS_ANY = 10;

    private volatile Optional<SyncNames> wanted = Optional.empty();
    private volatile boolean adopted;

    /** Why a server of this version cannot wait for the names; empty when it can. */
    static Optional<Outcome> refusal(Optional<SyncNames> names, int majorVersion) {
        return names.filter(wanted -> majorVersion < KNOWS_ANY
                        && wanted instanceof SyncNames.Listed listed
                        && listed.method() == SyncNames.Method.ANY)
                .map(wanted -> new Outcome.Failed(
                        "synchronous_mode: quorum is not allowed with PostgreSQL 9.6, it must be on or off; quorum commit"
                                + " requires PostgreSQL 10 or later"));
    }

    /** The names in place of the user's own; empty for those of the user. */
    Optional<SyncNames> wanted() {
        return wanted;
    }

    /** From now on these names are written; empty for those of the user. */
    void want(Optional<SyncNames> names) {
        wanted = names;
        adopted = true;
    }

    /** Takes over, once, what an earlier agent wrote. */
    void adopt(ConfigurationFiles files) {
        if (!adopted) {
            String users = users(files.settings(), SyncNames.PARAMETER).orElse("");
            want(files.written(SyncNames.PARAMETER)
                    .filter(text -> !text.equals(users))
                    .map(SyncNames::parse));
        }
    }

    /** What the server said, with what it cannot know. */
    SyncFacts seen(PostgresSettings settings, SyncFacts said) {
        CommitLevel level =
                users(settings, "synchronous_commit").map(CommitLevel::of).orElse(CommitLevel.FLUSHED);
        return new SyncFacts(said.names(), wanted.isPresent(), level, said.queue());
    }

    /**
     * Reloads a running server and waits until it uses the names. A server that nobody writes to gets something to
     * replicate, so that the standbys' positions pass the point of the change.
     */
    Outcome bringIntoForce(PostgresSettings settings, LinuxServerProcess process, Cancellable.Work reload)
            throws IOException, SQLException, InterruptedException, PreparedSettings.Unusable {
        OffsetDateTime before = Queries.commitsWaitFor(settings).loaded();
        Outcome reloaded = reload.run();
        if (!(reloaded instanceof Outcome.Done)) {
            return reloaded;
        }
        ConditionWait conditionWait = ConditionWait.of(LIMIT);
        Queries.CommitsWait now = Queries.commitsWaitFor(settings);
        while (!now.loaded().isAfter(before) && !conditionWait.isOver()) {
            conditionWait.pause();
            now = Queries.commitsWaitFor(settings);
        }
        SyncNames inForce = SyncNames.parse(now.names());
        if (wanted.filter(names -> !names.means(inForce)).isPresent()) {
            return new Outcome.Failed(
                    "the server uses %s = '%s' instead of '%s'. Check pg_file_settings for an error or an overriding value, such as one from ALTER SYSTEM"
                            .formatted(
                                    SyncNames.PARAMETER,
                                    now.names(),
                                    wanted.orElseThrow().text()));
        }
        // The postmaster accepts a connection only after it has signaled all its children, of which our session is one.
        if (!Sessions.isAnswered(settings, Optional.of(now.version()))) {
            return new Outcome.Failed(
                    "the postmaster does not respond to new connections after the reload. Check the server log and the load on this host");
        }
        if (now.standby()) {
            awaitCheckpointer(settings, process, SETTLING);
        } else {
            Thread.sleep(SETTLING);
            if (!(inForce instanceof SyncNames.Nobody)) {
                Queries.writeSomething(settings);
            }
        }
        return new Outcome.Done();
    }

    /**
     * A standby releases no commits, so only its checkpointer counts, which tells all sessions whether to wait. Between two checkpoints it reads the
     * configuration as soon as it is signaled, and has done so when it sleeps again. That spares a promotion the rest of the pause.
     */
    static void awaitCheckpointer(PostgresSettings settings, LinuxServerProcess process, Duration atMost)
            throws InterruptedException, SQLException {
        ConditionWait settling = ConditionWait.of(atMost);
        while (!isCheckpointerIdle(settings, process) && !settling.isOver()) {
            settling.pause();
        }
    }

    private static boolean isCheckpointerIdle(PostgresSettings settings, LinuxServerProcess process)
            throws SQLException {
        return Queries.commitsWaitFor(settings)
                .idleCheckpointer()
                .filter(process::isIdle)
                .isPresent();
    }

    private static Optional<String> users(PostgresSettings settings, String name) {
        return Optional.ofNullable(settings.parameters().get(name)).map(value -> GucText.of(name, value));
    }
}
