package io.regent.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.ctl.Cli.Outcome;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What {@code regentctl member remove} and {@code replace} refuse and warn of. Real clusters test the removal itself. */
class MemberRemovalTest {

    private final Cli cli = Cli.withKeys("plain");

    @BeforeEach
    void all_run_regent() {
        List.of("pg-1", "pg-2", "pg-3").forEach(member -> cli.patch("members/" + member, "\"regent\":\"1\""));
    }

    @Test
    void an_unknown_name_is_refused_with_the_known_ones() {
        assertRefused("pg-9", "no member or witness has this name; there are pg-1, pg-2, pg-3");
    }

    @Test
    void a_cluster_without_a_leader_keeps_every_member() {
        cli.delete("leader");

        assertRefused("pg-2", "the cluster has no leader");
    }

    @Test
    void a_paused_cluster_keeps_every_member() {
        cli.patch("config", "\"pause\":true");

        assertRefused("pg-2", "the cluster is paused");
    }

    @Test
    void a_running_patroni_cannot_be_stopped() {
        cli.patch("members/pg-2", "\"regent\":null");

        assertRefused("pg-2", "it runs Patroni");
    }

    @Test
    void the_standby_that_an_upgrade_keeps_for_a_rollback_stays() {
        cli.put("upgrade", """
{"id":"1","from":17,"to":18,"mode":"link","primary":"pg-1","kept":"pg-3","step":"waiting"}""");

        assertRefused("pg-3", "a major upgrade is open");
    }

    @Test
    void the_only_member_stays() {
        cli.delete("members/pg-2");
        cli.delete("members/pg-3");

        assertThat(unchangedBy("remove", "pg-1", "--force").errors()).contains("Cannot remove pg-1");
    }

    @Test
    void the_consequences_come_before_the_question() {
        cli.patch("members/pg-3", "\"tags\":{\"nofailover\":true,\"replicatefrom\":\"pg-2\"}");

        assertThat(unchangedBy("remove", "pg-2").errors())
                .contains("No standby will be eligible for promotion", "pg-3 replicates from pg-2");
    }

    @Test
    void commits_that_only_the_member_has_are_named_before_the_question() {
        cli.patch("members/pg-3", """
                "state":"stopped","diverged_commits":{"transactions":"3 commits","kept":true,"read_command":"sh read.sh"}""");

        for (String action : List.of("remove", "replace")) {
            assertThat(unchangedBy(action, "pg-3").errors())
                    .contains("pg-3 has 3 commits that the primary lacks", "sh read.sh");
        }
    }

    @Test
    void a_stuck_standby_does_not_count_as_eligible() {
        assertThat(unchangedBy("remove", "pg-2").errors()).doesNotContain("No standby will be eligible");

        cli.patch("members/pg-3", "\"stuck\":\"WAL is missing\"");

        assertThat(unchangedBy("remove", "pg-2").errors()).contains("No standby will be eligible");
    }

    @Test
    void an_operation_that_begins_while_the_question_is_open_stops_the_removal() {
        cli.answering("y").onPrompt("Are you sure", () -> cli.put("switch", "{\"phase\":\"check\"}"));

        assertThat(cli.run("member", "remove", "demo", "pg-3").errors())
                .contains("Cannot remove pg-3: a cluster switch is open");
        assertThat(cli.get("removed") + cli.get("config")).doesNotContain("pg-3");
    }

    private void assertRefused(String member, String reason) {
        for (String action : List.of("remove", "replace")) {
            assertThat(unchangedBy(action, member, "--force").errors()).contains(reason);
        }
    }

    private Outcome unchangedBy(String action, String... arguments) {
        String config = cli.get("config");
        Outcome outcome = cli.run(Stream.concat(Stream.of("member", action, "demo"), Stream.of(arguments))
                .toArray(String[]::new));
        assertThat(outcome.code()).as(outcome.toString()).isEqualTo(1);
        assertThat(cli.get("config")).isEqualTo(config);
        assertThat(cli.get("removed")).isEmpty();
        return outcome;
    }
}
