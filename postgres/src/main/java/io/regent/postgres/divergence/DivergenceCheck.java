package io.regent.postgres.divergence;

import io.regent.postgres.ControlData;
import io.regent.postgres.DataEvidence;
import io.regent.postgres.Divergence;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.Transactions;
import io.regent.postgres.Upstream;
import io.regent.postgres.control.ControlFields;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.control.TransactionCounter;
import io.regent.postgres.control.WalEndFinder;
import io.regent.postgres.error.ErrorText;
import io.regent.postgres.server.PostgresTools;
import io.regent.postgres.sql.LeaderProbe;
import io.regent.postgres.sql.Queries;
import io.regent.postgres.sql.RemoteWal;
import io.regent.postgres.sql.RewindReadiness;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.SystemIdentifier;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.TimelineHistory;
import io.regent.postgres.wal.WalPosition;
import io.regent.postgres.wal.WalRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.Optional;

/** Checks for divergence: collects the inputs of {@link DivergenceRule} and {@link WalComparison} from the local server and the leader. */
public record DivergenceCheck(PostgresSettings settings) {

    /** Carries a failure to read the leader's WAL out of a {@link WalComparison.Reader}, which cannot throw checked exceptions. */
    private static final class LeaderReadFailure extends RuntimeException {

        private static final long serialVersionUID = 1;

        LeaderReadFailure(SQLException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /**
     * Compares the local WAL with the leader's. {@link Divergence.Diverged} is withheld while the leader is still in recovery or has no
     * checkpoint on its new timeline, because it may still report its state from before the promotion.
     *
     * @param isRunning whether the local server has finished its start, so that it must report its replay LSN
     */
    public Divergence compareWith(Upstream leader, boolean isRunning) throws InterruptedException {
        Optional<ReplayPosition> replayed = isRunning
                ? Queries.replayed(settings).map(lsn -> new ReplayPosition(lsn, Queries.timeline(settings)))
                : Optional.empty();
        if (isRunning && replayed.isEmpty()) {
            return new Divergence.Inconclusive("the local server is not a standby, or does not report its replay LSN");
        }
        Divergence found = compareHistories(leader, replayed);
        return found instanceof Divergence.Diverged ? confirmIfLeaderReady(found, leader) : found;
    }

    private Divergence confirmIfLeaderReady(Divergence found, Upstream leader) throws InterruptedException {
        Optional<SystemIdentifier> localSystem =
                new PostgresTools(settings).readControlData().map(ControlData::system);
        if (localSystem.isEmpty()) {
            return new Divergence.Inconclusive(
                    "the local control file can no longer be read; run pg_controldata on the data directory to see why");
        }
        return new LeaderProbe(settings).readyForRewind(leader, localSystem.get())
                        instanceof RewindReadiness.NotYet(String reason)
                ? new Divergence.Inconclusive(reason)
                : found;
    }

    /**
     * Compares the local WAL with that of any server, whether or not it is ready to be a rewind source.
     *
     * @param replayed the replay position of the running local standby; empty if the local server is stopped
     */
    public Divergence compareHistories(Upstream server, Optional<ReplayPosition> replayed) throws InterruptedException {
        Optional<ControlFields> fields = new PostgresTools(settings).controlFields();
        Optional<ControlData> control = fields.flatMap(ControlFields::data);
        if (control.isEmpty()) {
            return new Divergence.Inconclusive(
                    "the local control file cannot be read; run pg_controldata on the data directory to see why");
        }
        Optional<LocalWalEnd> local = replayed.isPresent()
                ? replayed.get()
                        .position(
                                control.get(),
                                new DataDirectory(settings.dataDir()),
                                fields.get().segmentBytes())
                        .map(LocalWalEnd.Exact::new)
                : localEnd(control.get());
        if (local.isEmpty()) {
            return new Divergence.Inconclusive(
                    replayed.isPresent()
                            ? "cannot read the timeline of the local server; pg_hba.conf needs an entry for"
                                    + " replication from this host"
                            : "the end of the local WAL is unknown");
        }
        return compare(local.get(), server, control.get(), fields.get());
    }

    /** The local WAL that the leader lacks. It is read from the files, so the result is the same in every state of the server. */
    public DataEvidence.OwnWal ownWal(Upstream leader) throws InterruptedException {
        Optional<ControlFields> fields = new PostgresTools(settings).controlFields();
        Optional<ControlData> control = fields.flatMap(ControlFields::data);
        if (control.isEmpty()) {
            return new DataEvidence.OwnWal.Unknown("the local control file cannot be read");
        }
        try (RemoteWal wal = new LeaderProbe(settings).walOf(leader)) {
            Optional<WalPosition> end = new WalEndFinder(new DataDirectory(settings.dataDir()), fields.get()).end();
            return end.isPresent()
                    ? ownWal(wal, end.get(), control.get(), fields.get())
                    : new DataEvidence.OwnWal.Unknown("the end of the local WAL was not found");
        } catch (IOException | UncheckedIOException e) {
            return new DataEvidence.OwnWal.Unknown(ErrorText.of(e));
        } catch (SQLException | LeaderReadFailure e) {
            return new DataEvidence.OwnWal.Unknown("leader %s: %s".formatted(leader.name(), e.getMessage()));
        }
    }

    /** The leader is queried after the local WAL was read, so a standby that streams is never found to be ahead. */
    private DataEvidence.OwnWal ownWal(RemoteWal leader, WalPosition end, ControlData control, ControlFields fields)
            throws SQLException {
        LeaderProbe.WalState leaderState = leader.inspect();
        if (!leaderState.system().equals(control.system())) {
            return new DataEvidence.OwnWal.Unknown(
                    "the leader has a different system identifier, " + leaderState.system());
        }
        LocalWalEnd local = end.equals(control.recoveryEnd()) && control.backupLabel()
                ? new LocalWalEnd.Recovering(end)
                : new LocalWalEnd.Exact(end);
        boolean superseded = end.timeline().isBefore(leaderState.history().current());
        return switch (compare(local, leader, leaderState, fields.segmentBytes())) {
            case Divergence.Follows _ -> new DataEvidence.OwnWal.None();
            case Divergence.Diverged(String reason, var range) -> unshared(range, superseded, reason, fields);
            case Divergence.TimelineConflict(String reason, var range) ->
                withoutCount(unshared(range, false, reason, fields));
            case Divergence.Inconclusive(String reason) ->
                unshared(
                        leaderState
                                .endOf(end.timeline())
                                .filter(end.lsn()::isAfter)
                                .map(leaderEnd -> new WalRange(new WalPosition(end.timeline(), leaderEnd), end)),
                        false,
                        reason,
                        fields);
        };
    }

    /** It is not known where within the timeline the WAL begins to differ, so the leader has some of the transactions that were counted. */
    private static DataEvidence.OwnWal withoutCount(DataEvidence.OwnWal wal) {
        return wal instanceof DataEvidence.OwnWal.Unshared unshared
                        && unshared.transactions().mayExist()
                ? new DataEvidence.OwnWal.Unshared(unshared.range(), Transactions.UNKNOWN, unshared.superseded())
                : wal;
    }

    private DataEvidence.OwnWal unshared(
            Optional<WalRange> range, boolean superseded, String reason, ControlFields fields) {
        var counter = new TransactionCounter(new DataDirectory(settings.dataDir()), fields);
        return range.<DataEvidence.OwnWal>map(
                        found -> new DataEvidence.OwnWal.Unshared(found, counter.in(found), superseded))
                .orElseGet(() -> new DataEvidence.OwnWal.Unknown(reason));
    }

    private Divergence compare(LocalWalEnd local, Upstream server, ControlData control, ControlFields fields) {
        try (RemoteWal wal = new LeaderProbe(settings).walOf(server)) {
            LeaderProbe.WalState leaderState = wal.inspect();
            return leaderState.system().equals(control.system())
                    ? compare(local, wal, leaderState, fields.segmentBytes())
                    : new Divergence.Inconclusive(
                            "the leader has a different system identifier, " + leaderState.system());
        } catch (SQLException | LeaderReadFailure e) {
            return new Divergence.Inconclusive("leader %s: %s".formatted(server.name(), e.getMessage()));
        }
    }

    private Divergence compare(
            LocalWalEnd local, RemoteWal leader, LeaderProbe.WalState leaderState, int segmentBytes) {
        WalPosition end = local.position();
        Optional<TimelineHistory> localHistory = new DataDirectory(settings.dataDir()).history(end.timeline());
        Divergence byHistory = DivergenceRule.compare(local, localHistory, leaderState.history());
        Lsn beginning = localHistory.map(TimelineHistory::beginning).orElse(Lsn.NONE);
        WalComparison wal = walComparison(leader, segmentBytes);
        Divergence found = switch (byHistory) {
            case Divergence.Follows _ -> wal.compare(local, beginning, endOf(end.timeline(), leaderState));
            case Divergence.Diverged _ ->
                localHistory
                        .filter(history -> history.sharesSwitchPointsWith(leaderState.history()))
                        .flatMap(_ -> leaderState.history().switchPointOf(end.timeline()))
                        .flatMap(switchPoint -> wal.conflictBefore(switchPoint, local, beginning))
                        .orElse(byHistory);
            case Divergence.TimelineConflict _, Divergence.Inconclusive _ -> byHistory;
        };
        return switch (found) {
            case Divergence.Diverged(String reason, var _) ->
                new Divergence.Diverged(
                        reason,
                        localHistory
                                .flatMap(history ->
                                        history.divergencePoint(leaderState.history(), end.lsn(), leaderState.end()))
                                .map(common -> new WalRange(common, end)));
            case Divergence.TimelineConflict(String reason, var _) ->
                new Divergence.TimelineConflict(
                        reason,
                        localHistory.map(
                                history -> new WalRange(new WalPosition(end.timeline(), history.beginning()), end)));
            case Divergence.Follows _, Divergence.Inconclusive _ -> found;
        };
    }

    private WalComparison walComparison(RemoteWal leader, int segmentBytes) {
        return new WalComparison(
                (from, bytes) -> new DataDirectory(settings.dataDir()).readWal(from, bytes, segmentBytes),
                (from, bytes) -> {
                    try {
                        return leader.read(from, bytes);
                    } catch (SQLException e) {
                        throw new LeaderReadFailure(e);
                    }
                },
                segmentBytes);
    }

    private static Lsn endOf(Timeline timeline, LeaderProbe.WalState leaderState) {
        return leaderState
                .endOf(timeline)
                .orElseThrow(() -> new IllegalStateException(
                        "WAL that has not diverged must be on a timeline in the leader's history"));
    }

    /** The end of the WAL of a stopped server, according to its control file. */
    private Optional<LocalWalEnd> localEnd(ControlData control) throws InterruptedException {
        return switch (control.state()) {
            case SHUT_DOWN ->
                new PostgresTools(settings)
                        .shutdownCheckpoint()
                        .map(checkpoint ->
                                new LocalWalEnd.Exact(new WalPosition(checkpoint.timeline(), checkpoint.end())));
            case SHUT_DOWN_IN_RECOVERY, IN_ARCHIVE_RECOVERY ->
                Optional.of(new LocalWalEnd.Recovering(control.recoveryEnd()));
            case IN_PRODUCTION, SHUTTING_DOWN, IN_CRASH_RECOVERY, STARTING_UP ->
                Optional.of(new LocalWalEnd.AtLeast(new WalPosition(control.timeline(), control.checkpoint())));
            case UNKNOWN -> Optional.empty();
        };
    }
}
