package io.regent.ctl.command;

import io.regent.ctl.session.Operator;
import io.regent.ctl.session.RecordedCluster;
import io.regent.ctl.session.Refusal;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.Precondition;
import io.regent.dcs.Status;
import io.regent.dcs.Versioned;
import io.regent.dcs.WriteAnswer;
import io.regent.dcs.wire.RestoreRecord;
import io.regent.dcs.wire.RestoreRecord.Step;
import io.regent.dcs.wire.Wire;
import io.regent.postgres.wal.Lsn;
import io.regent.transport.json.Json;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** What a restore writes to the store. The last program that has taken it over drives it; an earlier one ends at its next look. */
final class RestoreJournal {

    /** Elsewhere others may write to the object in which a key is kept, so that a write fails that nothing speaks against. */
    private static final int ATTEMPTS = 10;

    private static final String DRIVER = "driver";

    private final RecordedCluster recorded;
    private final String driver = UUID.randomUUID().toString();
    private boolean drives;

    RestoreJournal(RecordedCluster recorded) {
        this.recorded = recorded;
    }

    /**
     * Reads the cluster.
     *
     * @throws Refusal when the store is silent, or somebody else has taken the restore over from this program
     */
    Cluster read() {
        Cluster cluster = recorded.read();
        RestoreRecord record = RestoreRecord.in(cluster);
        if (drives && !record.field(DRIVER).equals(driver)) {
            throw new Refusal(record.field("last_by") + " has taken the restore over");
        }
        return cluster;
    }

    /**
     * Makes this program the one that drives the restore.
     *
     * @param seen what the operator has been shown, and has decided about
     */
    RestoreRecord takeOver(RestoreRecord seen, RestoreRecord wanted) {
        RestoreRecord taken = write(present -> {
            if (!present.equals(seen)) {
                throw new Refusal("Somebody else has gone on with a restore meanwhile; look at it again");
            }
            return wanted.with(DRIVER, driver).with("last_by", Operator.name());
        });
        drives = true;
        return taken;
    }

    RestoreRecord reach(Step step) {
        return write(record -> record.at(step));
    }

    /** Writes a record that follows from the one that is there. */
    RestoreRecord write(UnaryOperator<RestoreRecord> change) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Cluster cluster = read();
            Optional<Versioned<String>> seen =
                    Optional.ofNullable(cluster.others().get(ClusterKey.RESTORE));
            if (seen.isPresent() && Json.parseObject(seen.get().value()).isEmpty()) {
                throw new Refusal("%s%s holds something else than a restore; delete it there"
                        .formatted(recorded.place(), ClusterKey.RESTORE));
            }
            RestoreRecord record = change.apply(RestoreRecord.in(cluster));
            if (isWritten(ClusterKey.RESTORE, record.text(), seen.map(Versioned::revision))) {
                return record;
            }
        }
        throw busy();
    }

    /** Changes the dynamic configuration. */
    void configure(UnaryOperator<Map<String, Object>> change) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Optional<Versioned<DynamicConfig>> seen = read().config();
            DynamicConfig config = seen.map(Versioned::value)
                    .filter(known -> known.excess().isEmpty())
                    .orElseThrow(() -> new Refusal(
                            "The DCS has no configuration of %s that can be read".formatted(recorded.name())));
            var wanted = new DynamicConfig(change.apply(config.document()));
            if (wanted.equals(config)
                    || isWritten(ClusterKey.CONFIG, Wire.config(wanted), seen.map(Versioned::revision))) {
                return;
            }
        }
        throw busy();
    }

    /** Deletes what is true of the old log only: how far it went, who had it, and who was to lead next. */
    void forgetOldLog() {
        for (ClusterKey key :
                new ClusterKey[] {ClusterKey.STATUS, ClusterKey.LEGACY_OPTIME, ClusterKey.SYNC, ClusterKey.FAILOVER}) {
            recorded.delete(key, new Precondition.Anything());
        }
    }

    /** Says again how far the old log goes: the restored data have published their own end, and it is by this that members know whether they lag. */
    void recallOldLog(Lsn end) {
        forgetOldLog();
        recorded.write(ClusterKey.STATUS, Wire.status(Status.NONE.at(end)), new Precondition.Anything());
    }

    private boolean isWritten(ClusterKey key, String text, Optional<Long> revision) {
        Precondition precondition =
                revision.<Precondition>map(Precondition.Unchanged::new).orElseGet(Precondition.Absent::new);
        return recorded.write(key, text, precondition) instanceof WriteAnswer.Done;
    }

    private static Refusal busy() {
        return new Refusal("The restore cannot be recorded, others write to the DCS all the time");
    }
}
