package io.regent.agent.view;

import io.regent.postgres.Divergence;
import io.regent.postgres.wal.WalPosition;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The results of the questions of this HA cycle. A question is an action, such as querying the peers, after which the decision is made again. Each
 * cycle starts with no results.
 *
 * @param divergence the result of comparing timeline histories, if they were compared
 * @param raceWon whether this member has won the leader race
 * @param formerPrimaryEnd the final LSN of the demoted leader, if the failover key had it during that race. The winner deletes the key
 * @param claim the result of the race for the initialize key
 * @param votes the result of the failsafe check
 * @param sync the changes made to synchronous replication
 * @param writeCheck the result of the test write to the DCS
 * @param refusal the error with which the DCS rejected a required write, if any
 * @param walEnd where the WAL of the stopped server ends, if its WAL files were read
 * @param foundPrimary whether one of the probed servers runs as a primary; empty if none was probed
 * @param dataPreview the result of measuring the local data before a reinitialization, if they were measured
 */
public record Answers(
        Peers peers,
        Optional<Divergence> divergence,
        boolean raceWon,
        Optional<WalPosition> formerPrimaryEnd,
        InitializeClaim claim,
        FailsafeVotes votes,
        SyncProgress sync,
        WriteCheck writeCheck,
        Optional<String> refusal,
        Optional<WalEnd> walEnd,
        Optional<Boolean> foundPrimary,
        Optional<DataPreview> dataPreview) {

    /** The state at the start of an HA cycle. */
    public static final Answers NONE = new Answers(
            new Peers.NotAsked(),
            Optional.empty(),
            false,
            Optional.empty(),
            InitializeClaim.NOT_MADE,
            new FailsafeVotes.NotAsked(),
            SyncProgress.NONE,
            new WriteCheck.NotMade(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    /** Returns a copy with the peers' responses. */
    public Answers with(Peers result) {
        return copy(draft -> draft.peers = result);
    }

    /** Returns a copy with the result of comparing the timeline histories. */
    public Answers with(Divergence result) {
        return copy(draft -> draft.divergence = Optional.of(result));
    }

    /** Returns a copy with the result of the leader race. */
    public Answers withRace(boolean won, Optional<WalPosition> finalLsn) {
        return copy(draft -> {
            draft.raceWon = won;
            draft.formerPrimaryEnd = finalLsn;
        });
    }

    /** Returns a copy with the result of the race for the initialize key. */
    public Answers with(InitializeClaim result) {
        return copy(draft -> draft.claim = result);
    }

    /** Returns a copy with the result of the failsafe check. */
    public Answers with(FailsafeVotes result) {
        return copy(draft -> draft.votes = result);
    }

    /** Returns a copy with the changes made to synchronous replication. */
    public Answers with(SyncProgress result) {
        return copy(draft -> draft.sync = result);
    }

    /** Returns a copy with the result of the test write to the DCS. */
    public Answers with(WriteCheck result) {
        return copy(draft -> draft.writeCheck = result);
    }

    /** Returns a copy with the error with which the DCS rejected a write. */
    public Answers withRejectedWrite(String cause) {
        return copy(draft -> draft.refusal = Optional.of(cause));
    }

    /** Returns a copy with the end of the local WAL. */
    public Answers with(WalEnd result) {
        return copy(draft -> draft.walEnd = Optional.of(result));
    }

    /** Returns a copy that records whether a probed server runs as a primary. */
    public Answers withFoundPrimary(boolean found) {
        return copy(draft -> draft.foundPrimary = Optional.of(found));
    }

    /** Returns a copy with the result of checking the local files. */
    public Answers with(DataPreview result) {
        return copy(draft -> draft.dataPreview = Optional.of(result));
    }

    private Answers copy(Consumer<Draft> change) {
        var draft = new Draft();
        change.accept(draft);
        return new Answers(
                draft.peers,
                draft.divergence,
                draft.raceWon,
                draft.formerPrimaryEnd,
                draft.claim,
                draft.votes,
                draft.sync,
                draft.writeCheck,
                draft.refusal,
                draft.walEnd,
                draft.foundPrimary,
                draft.dataPreview);
    }

    /** The components of a copy, while one of them is changed. */
    private final class Draft {
        Peers peers = peers();
        Optional<Divergence> divergence = divergence();
        boolean raceWon = raceWon();
        Optional<WalPosition> formerPrimaryEnd = formerPrimaryEnd();
        InitializeClaim claim = claim();
        FailsafeVotes votes = votes();
        SyncProgress sync = sync();
        WriteCheck writeCheck = writeCheck();
        Optional<String> refusal = refusal();
        Optional<WalEnd> walEnd = walEnd();
        Optional<Boolean> foundPrimary = foundPrimary();
        Optional<DataPreview> dataPreview = dataPreview();
    }
}
