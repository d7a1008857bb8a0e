package io.regent.agent.conversion;

import io.regent.dcs.Cluster;
import io.regent.dcs.move.DcsClients;
import io.regent.dcs.operation.ConversionRecord;
import io.regent.dcs.operation.ConversionStage;
import io.regent.operation.conversion.HostReport;
import io.regent.operation.conversion.StageResult;
import java.io.IOException;

/** What a conversion does with a member's files and services. The simulation replaces it. One thread calls it at a time. */
public interface ConversionHost {

    /** The stage needs something that another member does. Repeat it later. */
    final class Pending extends IOException {
        private static final long serialVersionUID = 1L;

        Pending(String reason) {
            super(reason);
        }
    }

    /** Changes nothing. */
    HostReport examine(Cluster cluster) throws IOException, InterruptedException;

    /** Makes or undoes a stage on this host. It is safe to repeat, and both durable and in effect when it returns. */
    StageResult perform(ConversionStage stage, ConversionRecord state, Cluster cluster)
            throws IOException, InterruptedException;

    /** New clients for the configured DCSs, which the caller closes. */
    DcsClients openDcsClients();
}
