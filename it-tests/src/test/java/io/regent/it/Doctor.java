package io.regent.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.ctl.InProcessRegentctl;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.WaitFor;

/** The finding IDs that {@code regentctl doctor} reports for a real cluster. Unit tests and golden files hold the wording. */
public final class Doctor {

    private Doctor() {}

    public static void awaitFinding(ProcessCluster cluster, String id) {
        WaitFor.until("the finding " + id, WaitFor.PATIENCE, () -> {
            assertThat(InProcessRegentctl.run(cluster, "doctor").output()).contains("[" + id + "]");
            return true;
        });
    }
}
