package io.regent.dcs.operation;

import io.regent.dcs.Cluster;
import java.util.Optional;

/** What the engine needs of the state of any long operation. */
public interface OperationRecord<S extends OperationRecord<S>> {

    Execution execution();

    S with(Execution execution);

    /** Whether it can be resumed or aborted. */
    boolean isOpen();

    /** Whether its runner has a step to take. If not, it is finished, stopped, or waits for the operator. */
    boolean hasWork();

    /** Whether no other operation may change the cluster now. */
    boolean isExclusive();

    /** Who gave the last order. */
    String lastBy();

    /** A sentence for whoever looks at the cluster; empty unless it is open and more than a check. */
    Optional<String> underWay();

    /** The value of its key, with this state in it. */
    String stored(Cluster cluster);
}
