package io.regent.it.torture;

import io.regent.FullRun;
import org.junit.jupiter.api.Test;

/** Violates each invariant on purpose, so that {@link TortureIT} cannot pass with a check that detects nothing. */
@FullRun.Only
class TortureProofIT {

    @Test
    void the_torture_detects_each_violation_on_the_default_cluster() {
        TortureProcess.passes("TortureProofIT", "--prove", "--seed=1");
    }
}
