package io.regent.agent.simulation.world;

import io.regent.agent.simulation.server.RestoredCopy;
import io.regent.dcs.Cluster;
import io.regent.dcs.wire.RestoreRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The journal of long operations as the DCS has it, and what it has said so far. */
public final class OperationLog {

    private final List<RestoreRecord> endedRestores = new ArrayList<>();
    private RestoreRecord restore = RestoreRecord.NONE;

    /** The restores that are done or aborted, oldest first. */
    public List<RestoreRecord> endedRestores() {
        return endedRestores;
    }

    /** Whether the restore has come to the start of the restored server, and was not aborted. */
    public boolean allowsServing(RestoredCopy copy) {
        return Stream.concat(endedRestores.stream(), Stream.of(restore))
                .anyMatch(record -> record.id().equals(copy.restore())
                        && record.mayHaveStarted()
                        && !record.isAt(RestoreRecord.Step.ABORTING)
                        && !record.isAt(RestoreRecord.Step.ABORTED));
    }

    void changed(Cluster cluster) {
        RestoreRecord before = restore;
        restore = RestoreRecord.in(cluster);
        if (before.isOpen() && before.hasCopy() && !restore.isOpen()) {
            endedRestores.add(restore);
        }
    }
}
