package io.regent.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class SwitchClusterTest {

    private static final String WEST = "https://west.invalid:8008";

    @Test
    void an_applications_logical_slot_needs_consent_and_the_plan_names_the_fate_of_each_slot() throws IOException {
        try (var members = new StubMembers()) {
            Cli cli = members.cluster();
            cli.put("logical_slots", "{\"slots\":{\"debezium\":{\"database\":\"shop\",\"plugin\":\"pgoutput\"}}}");

            assertThat(cli.answering("n")
                            .run("switch-cluster", "demo", "--to", WEST)
                            .errors())
                    .contains("debezium", "--recreate-logical-slots");

            cli.patch(
                    "config",
                    "\"regent\":{\"logical_slot_failover\":true},\"slots\":{\"feed\":{\"database\":\"shop\",\"plugin\":\"pgoutput\"}}");
            assertThat(cli.answering("n")
                            .run("switch-cluster", "demo", "--to", WEST, "--recreate-logical-slots")
                            .output())
                    .containsSubsequence(
                            "without their unread changes: feed.",
                            "create them in the other cluster: debezium.",
                            "Are you sure");
            assertThat(cli.get("switch")).isEmpty();
        }
    }
}
