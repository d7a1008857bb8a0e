package io.regent.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UnlinkClusterTest {

    @Test
    void the_slot_that_an_interrupted_command_has_left_is_removed() {
        Cli cli = new Cli().put("config", """
                {"ttl":30,"slots":{"regent_link":{"type":"physical"},"feed":{"type":"physical"}}}""");

        assertThat(cli.run("unlink-cluster", "demo", "--force").code()).isZero();

        assertThat(cli.get("config")).contains("ttl", "feed").doesNotContain("regent_link");
        assertThat(cli.run("unlink-cluster", "demo", "--force").errors()).contains("has no link");
    }
}
