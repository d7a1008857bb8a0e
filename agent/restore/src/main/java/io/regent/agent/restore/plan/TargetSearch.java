package io.regent.agent.restore.plan;

import io.regent.agent.restore.plan.RecoveryStop.Kind;
import io.regent.agent.restore.plan.WaldumpRecord.BackupEnd;
import io.regent.agent.restore.plan.WaldumpRecord.Commit;
import io.regent.agent.restore.plan.WaldumpRecord.Limits;
import io.regent.agent.restore.plan.WaldumpRecord.NamedRestorePoint;
import io.regent.postgres.RestoreTarget;
import io.regent.postgres.RestoreTarget.EndOfBackup;
import io.regent.postgres.RestoreTarget.Latest;
import io.regent.postgres.RestoreTarget.Position;
import io.regent.postgres.RestoreTarget.RestorePoint;
import io.regent.postgres.RestoreTarget.Time;
import io.regent.postgres.RestoreTarget.Transaction;
import io.regent.postgres.wal.Lsn;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the stop for a recovery target by reading the WAL records from the start of a base backup. It keeps only a few records in memory. */
public final class TargetSearch {

    private static final int MAX_LISTED_COMMITS = 3;

    private final RestoreTarget target;
    private final Lsn backupStart;
    private final List<Commit> next = new ArrayList<>();
    private final List<Commit> restoredRemovals = new ArrayList<>();
    private final List<Commit> excludedRemovals = new ArrayList<>();
    private final List<WaldumpRecord.TablespaceCreated> tablespaces = new ArrayList<>();
    private final Map<String, Integer> limits = new HashMap<>();

    private final DatabaseDrops drops = new DatabaseDrops();
    private Optional<Lsn> backupEnd;
    private Optional<RecoveryStop> stop = Optional.empty();
    private Optional<Commit> last = Optional.empty();
    private Lsn lastRecordLsn = Lsn.NONE;
    private Lsn readUpTo = Lsn.NONE;

    /**
     * The last replayed record at which a recovery can stop. A shutdown checkpoint does not qualify, because a server
     * that restarts from one begins its replay after it.
     */
    private Lsn lastPossibleStop = Lsn.NONE;

    /** The last restored record that was acknowledged to a client as durable: a commit or a two-phase step. */
    private Lsn lastAcknowledged = Lsn.NONE;

    private Optional<Lsn> firstAfterBackup = Optional.empty();

    /**
     * Starts a search at the beginning of a base backup.
     *
     * @param backupEnd the LSN at which the backup is consistent; empty if its tool does not report it
     */
    public TargetSearch(RestoreTarget target, Lsn backupStart, Optional<Lsn> backupEnd) {
        this.target = target;
        this.backupStart = backupStart;
        this.backupEnd = backupEnd;
    }

    /** Processes the next WAL record. */
    public void processRecord(WaldumpRecord record) {
        if (changesOnlyLsn(record)) {
            lastRecordLsn = record.lsn();
            lastPossibleStop = lastRecordLsn;
            return;
        }
        WaldumpRecord walRecord = drops.processRecord(record);
        lastRecordLsn = walRecord.lsn();
        if (walRecord instanceof BackupEnd(Lsn lsn, Lsn start) && start.equals(backupStart)) {
            backupEnd = Optional.of(after(lsn));
            firstAfterBackup = Optional.empty();
        }
        if (walRecord instanceof WaldumpRecord.TablespaceCreated created) {
            tablespaces.add(created);
        }
        if (firstAfterBackup.isEmpty()) {
            firstAfterBackup =
                    backupEnd.filter(end -> !end.isAfter(lastRecordLsn)).map(_ -> lastRecordLsn);
        }
        if (stop.isEmpty()) {
            stop = stopAt(walRecord);
        }
        if (stop.isPresent() && !stop.get().includes(lastRecordLsn)) {
            recordExcluded(walRecord);
        } else {
            recordReplayed(walRecord);
        }
    }

    /**
     * Whether the record only advances the LSN of the search. This fast path applies to nearly all of the millions of
     * records.
     */
    private boolean changesOnlyLsn(WaldumpRecord record) {
        return record instanceof WaldumpRecord.Other
                && stop.isEmpty()
                && firstAfterBackup.isPresent()
                && !(target instanceof Position || target instanceof EndOfBackup);
    }

    /** Where the last record begins; {@link Lsn#NONE} before the first. */
    public Lsn lastRecordLsn() {
        return lastRecordLsn;
    }

    /** Notes that no WAL can be read beyond this LSN. */
    public void setReadableEnd(Lsn end) {
        readUpTo = end;
        if (stop.isPresent() || !isConsistent()) {
            return;
        }
        // A backup of an idle standby ends with the last record, and recovery_target=immediate would need one more.
        if (backupEnd.isPresent() && firstAfterBackup.isEmpty()) {
            backupEnd = Optional.of(after(lastRecordLsn));
        }
        if (target instanceof EndOfBackup) {
            stop = Optional.of(
                    backupEnd.isPresent()
                            ? new RecoveryStop(Kind.AFTER, lastRecordLsn)
                            : new RecoveryStop(Kind.CONSISTENT, after(backupStart)));
        }
    }

    /** Whether the readable WAL (see {@link #setReadableEnd}) reaches the LSN at which the backup is consistent. */
    public boolean isConsistent() {
        return !lastRecordLsn.equals(Lsn.NONE)
                && !backupEnd.orElse(after(backupStart)).isAfter(readUpTo);
    }

    /** Notes that the LSN given to {@link #setReadableEnd} is the end of the WAL, and not a gap. */
    public void endOfWal() {
        if (target instanceof Latest && isConsistent() && !lastPossibleStop.equals(Lsn.NONE)) {
            stop = Optional.of(new RecoveryStop(Kind.AFTER, lastPossibleStop));
        }
    }

    private static Lsn after(Lsn record) {
        return new Lsn(record.position() + 1);
    }

    /**
     * Returns a stop that excludes the commit, and also the uncommitted work since the last acknowledged record: that work holds locks, and some of it cannot
     * be rolled back. The stop is never inside the backup unless the commit is.
     */
    private RecoveryStop stopBeforeCommit(Lsn commit) {
        return firstAfterBackup
                .map(first -> first.isAfter(lastAcknowledged)
                        ? new RecoveryStop(Kind.BEFORE, first)
                        : new RecoveryStop(Kind.AFTER, lastAcknowledged))
                .orElse(new RecoveryStop(Kind.BEFORE, commit));
    }

    private Optional<RecoveryStop> stopAt(WaldumpRecord walRecord) {
        Lsn lsn = walRecord.lsn();
        return switch (target) {
            case Time(var time) ->
                walRecord instanceof Commit commit && commit.time().isAfter(time)
                        ? Optional.of(stopBeforeCommit(lsn))
                        : Optional.empty();
            case Transaction(long xid, boolean included) ->
                walRecord instanceof Commit commit && commit.xid() == xid
                        ? Optional.of(included ? new RecoveryStop(Kind.AFTER, lsn) : stopBeforeCommit(lsn))
                        : Optional.empty();
            case RestorePoint(String name) ->
                stopIf(
                        walRecord instanceof NamedRestorePoint named
                                && named.name().equals(name),
                        Kind.AFTER,
                        lsn);
            case Position(Lsn wanted) ->
                stopIf(lsn.equals(wanted) && !(walRecord instanceof WaldumpRecord.Restart), Kind.AFTER, lsn)
                        .or(() -> stopIf(lsn.isAfter(wanted), Kind.BEFORE, lsn));
            case EndOfBackup _ -> backupEnd.flatMap(end -> stopIf(!end.isAfter(lsn), Kind.CONSISTENT, end));
            case Latest _ -> Optional.empty();
        };
    }

    private static Optional<RecoveryStop> stopIf(boolean condition, Kind kind, Lsn lsn) {
        return condition ? Optional.of(new RecoveryStop(kind, lsn)) : Optional.empty();
    }

    private void recordReplayed(WaldumpRecord walRecord) {
        drops.recordReplayed(walRecord);
        if (!(walRecord instanceof WaldumpRecord.Restart)) {
            lastPossibleStop = walRecord.lsn();
        }
        if (walRecord instanceof Commit
                || (walRecord instanceof WaldumpRecord.TwoPhase step && !isAfterTarget(step.time()))) {
            lastAcknowledged = walRecord.lsn();
        }
        if (walRecord instanceof Limits(Lsn _, Map<String, Integer> values)) {
            values.forEach((name, value) -> limits.merge(name, value, Math::max));
        }
        if (walRecord instanceof Commit commit) {
            last = Optional.of(commit);
            if (commit.removesData()) {
                restoredRemovals.add(commit);
            }
            if (restoredRemovals.size() > MAX_LISTED_COMMITS) {
                restoredRemovals.removeFirst();
            }
        }
    }

    private boolean isAfterTarget(Instant time) {
        return target instanceof Time(var wanted) && time.isAfter(wanted);
    }

    private void recordExcluded(WaldumpRecord walRecord) {
        if (walRecord instanceof Commit commit) {
            if (next.size() < MAX_LISTED_COMMITS) {
                next.add(commit);
            }
            if (commit.removesData() && excludedRemovals.size() < MAX_LISTED_COMMITS) {
                excludedRemovals.add(commit);
            }
        }
    }

    /** Where to stop; empty until the search has found the target. */
    public Optional<RecoveryStop> stop() {
        return stop;
    }

    /**
     * Whether the stop is before the backup is consistent, so that an older backup is needed. False if the end of the backup is unknown, as it may be for the
     * backup of a standby.
     */
    public boolean stopsTooEarly() {
        return stop.isPresent()
                && stop.get().kind() != Kind.CONSISTENT
                && backupEnd
                        .filter(end -> !stop.get().includes(new Lsn(end.position() - 1)))
                        .isPresent();
    }

    /** A {@code DROP DATABASE} that the stop would leave half done.  */
    public Optional<DatabaseDrops.Drop> unfinishedDrop() {
        return stop.flatMap(drops::unfinishedAt);
    }

    /** The first of {@link #createdTablespaces}. */
    public Optional<WaldumpRecord.TablespaceCreated> createdTablespace() {
        return createdTablespaces().stream().findFirst();
    }

    /** Each {@code CREATE TABLESPACE} that a recovery to the stop may replay. A recovery to the unknown end of a backup may replay any that was read. */
    public List<WaldumpRecord.TablespaceCreated> createdTablespaces() {
        return stop.stream()
                .flatMap(at -> tablespaces.stream()
                        .filter(created ->
                                at.includes(created.lsn()) || (at.kind() == Kind.CONSISTENT && backupEnd.isEmpty())))
                .toList();
    }

    /** The commits on both sides of the stop; without a stop, the last commits in the WAL. */
    public NearbyCommits commits() {
        return new NearbyCommits(last, next, restoredRemovals, excludedRemovals, Map.of());
    }

    /** The highest shared-memory limits that the primary had before the stop. */
    public Map<String, Integer> limits() {
        return Map.copyOf(limits);
    }
}
