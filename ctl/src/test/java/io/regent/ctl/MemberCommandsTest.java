package io.regent.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Spec;
import io.regent.ctl.Cli.Outcome;
import io.regent.dcs.RegentVersion;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reload, reinit, pause, resume and version, against members that answer as told. */
class MemberCommandsTest {

    private StubMembers members = new StubMembers();

    MemberCommandsTest() throws IOException {}

    @BeforeEach
    void all_is_healthy() {
        members.answering("POST /restart", 200, "PostgreSQL restarted successfully")
                .answering("DELETE /restart", 200, "scheduled restart deleted")
                .answering("POST /reload", 202, "reload scheduled")
                .answering("POST /reinitialize", 200, "reinitialize started")
                .answering("PATCH /config", 200, "{}");
    }

    @AfterEach
    void close() {
        members.close();
    }

    @Spec("CTL-017")
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "restart demo pg-9 --force | No 'any' among provided members | pg-9 is not a member of demo, which has pg-1, pg-2, pg-3",
                "reload demo pg-9 pg-8 --force | No 'any' among provided members | pg-9 is not a member of demo, which has pg-1, pg-2, pg-3",
                "reinit demo pg-1 --force | No replica among provided members | pg-1 is the leader of demo; switch over first",
                "flush demo pg-2 restart -r leader --force | No 'leader' among provided members | pg-2 is not the leader of demo, whose leader is pg-1",
                "restart demo -r standby-leader --force | demo cluster doesn't have any members | demo has no standby-leader, only pg-1, pg-2, pg-3",
                "restart demoo --force | demoo cluster doesn't have any members | The DCS has no member of demoo at /service/demoo/. Check the cluster name",
            })
    void who_is_not_among_the_members_is_told_with_those_who_are(String command, String sentence, String reason) {
        Outcome outcome = members.cluster().run(command.split(" "));

        assertThat(outcome.errors()).startsWith("Error: " + sentence + "\n" + reason);
        assertThat(outcome.code()).isEqualTo(1);
        assertThat(members.requests()).isEmpty();
    }

    @Spec("CTL-017")
    @Test
    void a_name_that_is_left_out_is_reported_while_the_others_are_served() {
        Outcome outcome = members.cluster().run("restart", "demo", "pg-2", "pg-33", "--force");

        assertThat(outcome.errors())
                .contains(" - WARNING - pg-33 is not a member of demo, which has pg-1, pg-2, pg-3\n");
        assertThat(members.requests()).hasSize(1);
    }

    @Spec("CTL-004")
    @Test
    void a_member_that_cannot_be_reached_is_tried_three_times_and_ends_the_command() {
        Outcome outcome = members.without("pg-1").cluster().run("restart", "demo", "--force", "pg-1");

        assertThat(outcome.code()).isEqualTo(1);
        assertThat(outcome.errors().lines().filter(line -> line.contains(" - WARNING - ")))
                .hasSize(2);
        assertThat(outcome.errors()).contains("Error: Member pg-1 is not accessible: ");
    }

    @Spec({"CTL-004", "CTL-076"})
    @ParameterizedTest
    @CsvSource({"restart, /restart", "reload, /reload", "reinit, /reinitialize"})
    void who_cannot_be_reached_does_not_keep_the_others_from_being_asked(String command, String endpoint) {
        Outcome outcome = members.without("pg-2").cluster().run(command, "demo", "pg-2", "pg-3", "--force");

        assertThat(outcome.code()).isEqualTo(1);
        assertThat(outcome.errors()).contains("Error: Member pg-2 is not accessible: ");
        assertThat(members.requests()).singleElement().asString().startsWith("pg-3 POST " + endpoint);
    }

    @Spec("CTL-077")
    @Test
    void reloads_are_reported_member_by_member() {
        members.answering("pg-1", "POST /reload", 500, "bad").answering("pg-3", "POST /reload", 200, "OK");

        assertThat(members.cluster().run("reload", "demo", "--force").linesBesideTables())
                .containsExactly(
                        "Failed: reload for member pg-1, status code=500, (bad)",
                        "Reload request received for member pg-2 and will be processed within 10 seconds",
                        "No changes to apply on member pg-3");
    }

    @Test
    void a_quoted_loop_wait_is_read_as_the_agents_read_it() {
        var cli = members.cluster().put("config", "{\"loop_wait\":\"7\"}");

        assertThat(cli.run("reload", "demo", "pg-2", "--force").linesBesideTables())
                .containsExactly("Reload request received for member pg-2 and will be processed within 7 seconds");
    }

    @Spec("CTL-019")
    @Test
    void only_a_yes_is_a_yes() {
        Outcome outcome = members.cluster().answering("1", "true", "no").run("reload", "demo");

        assertThat(outcome.output().split("Error: invalid input\n", -1)).hasSize(3);
        assertThat(outcome.errors()).isEqualTo("Error: Aborted reload\n");
        assertThat(members.requests()).isEmpty();
    }

    @Spec("CTL-002")
    @Test
    void an_unanswered_question_aborts() {
        Outcome outcome = members.cluster().run("reload", "demo");

        assertThat(outcome.output()).endsWith("Are you sure you want to reload members pg-1, pg-2, pg-3? [y/N]: ");
        assertThat(outcome.errors()).isEqualTo("Aborted!\n");
        assertThat(outcome.code()).isEqualTo(1);
    }

    @Spec("CTL-078")
    @Test
    void a_busy_standby_is_reinitialized_after_a_second_question() {
        members.answering("pg-2", "POST /reinitialize", 503, "reinitialize already in progress");

        Outcome outcome = members.cluster().answering("y", "n").run("reinit", "demo", "pg-2");

        assertThat(outcome.output())
                .endsWith("Failed: reinitialize for member pg-2, status code=503, (reinitialize already in progress)\n"
                        + "Do you want to cancel it and reinitialize anyway? [y/N]: ");
        assertThat(members.cluster().run("reinit", "demo", "pg-1", "--force").errors())
                .isEqualTo("Error: No replica among provided members\npg-1 is the leader of demo; switch over first\n");
        members.cluster().run("reinit", "demo", "pg-3", "--force", "--from-leader");
        assertThat(members.requests())
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("pg-2").contains("\"force\":false"),
                        second -> assertThat(second)
                                .startsWith("pg-3")
                                .contains("\"force\":true", "\"from_leader\":true"));
    }

    @Spec("CTL-079")
    @Test
    void who_waits_for_a_new_clone_waits_until_it_streams() {
        String body = "{\"state\":\"%s\",\"patroni\":{\"regent\":\"0.1.0\"}%s}";
        members.answering("pg-2", "GET /patroni", 200, body.formatted("creating replica", ""))
                .andThen("pg-2", "GET /patroni", 200, body.formatted("stopped", ",\"problem\":\"the disk is full\""))
                .andThen("pg-2", "GET /patroni", 200, body.formatted("stopped", ",\"problem\":\"the disk is full\""))
                .andThen("pg-2", "GET /patroni", 200, body.formatted("running", ""))
                .andThen("pg-2", "GET /patroni", 200, body.formatted("running", ",\"replication_state\":\"streaming\""))
                .answering("pg-3", "GET /patroni", 200, "{\"state\":\"creating replica\"}")
                .andThen("pg-3", "GET /patroni", 200, "{\"state\":\"running\"}");

        assertThat(members.cluster()
                        .run("reinit", "demo", "pg-2", "pg-3", "--force", "--wait")
                        .output())
                .endsWith("""
                        Waiting for reinitialize to complete on: pg-2, pg-3
                        Not completed yet on pg-2: the disk is full
                        Reinitialize is completed on: pg-3
                        Reinitialize is completed on: pg-2
                        """);
        assertThat(members.requests().stream().filter("pg-2 GET /patroni"::equals))
                .hasSize(5);
    }

    @Spec("CTL-017")
    @Test
    void who_reinitializes_without_a_name_is_asked_for_one() {
        assertThat(members.cluster().answering("nosuch").run("reinit", "demo").errors())
                .isEqualTo(
                        "Error: nosuch is not a member of cluster\nnosuch is not a member of demo, which has pg-1, pg-2, pg-3\n");
        assertThat(members.cluster()
                        .answering("pg-2", "y")
                        .run("reinit", "demo")
                        .output())
                .contains("Which member do you want to reinitialize [pg-2, pg-3]? []: ")
                .endsWith("Success: reinitialize for member pg-2\n");
    }

    @Spec("CTL-017")
    @Test
    void nobody_loses_data_that_was_not_named() {
        Outcome outcome = members.cluster().run("reinit", "demo", "--force");

        assertThat(outcome.output()).isEqualTo(Cli.resource("golden/plain/list.txt"));
        assertThat(outcome.errors()).contains("Nothing was done: with --force, name the members to reinitialize");
        assertThat(outcome.code()).isZero();
        assertThat(members.requests()).isEmpty();
    }

    @Spec("CTL-078")
    @Test
    void who_agrees_to_cancel_what_runs_does_not_agree_to_lose_what_the_leader_does_not_have() {
        members.answering("pg-2", "POST /reinitialize", 503, "reinitialize already in progress");

        members.cluster().answering("y", "y").run("reinit", "demo", "pg-2");
        members.cluster().run("reinit", "demo", "pg-3", "--force");

        assertThat(members.requests())
                .satisfiesExactly(
                        first -> assertThat(first).contains("\"force\":false").doesNotContain("discard_newer_wal"),
                        second -> assertThat(second).contains("\"force\":true").doesNotContain("discard_newer_wal"),
                        third -> assertThat(third).contains("\"force\":true").doesNotContain("discard_newer_wal"));
    }

    @Spec({"CTL-004", "CTL-072"})
    @Test
    void pause_asks_the_leader_first_and_then_whoever_answers() {
        Outcome outcome = members.without("pg-1").cluster().run("pause", "demo");

        assertThat(outcome.output()).isEqualTo("Success: cluster management is paused\n");
        assertThat(outcome.errors()).contains("Member pg-1 is not accessible");
        assertThat(members.requests()).containsExactly("pg-2 PATCH /config {\"pause\":true}");
    }

    @Spec({"CTL-072", "CFG-008"})
    @Test
    void pause_and_resume_are_refused_when_there_is_nothing_to_change() {
        var cli = members.cluster();

        assertThat(cli.run("resume", "demo")).isEqualTo(new Outcome(1, "", "Error: Cluster is not paused\n"));
        cli.put("config", "{\"pause\":true}");
        assertThat(cli.run("pause", "demo")).isEqualTo(new Outcome(1, "", "Error: Cluster is already paused\n"));
        assertThat(cli.run("resume", "demo")).isEqualTo(new Outcome(0, "Success: cluster management is resumed\n", ""));
        assertThat(members.requests()).containsExactly("pg-1 PATCH /config {\"pause\":null}");
        assertThat(cli.run("pause", "nosuch").errors())
                .startsWith("Error: Can not find accessible cluster member\nThe DCS has no member of nosuch at ");
    }

    @Test
    void resume_is_refused_while_a_primary_runs_without_its_agent() {
        var cli = members.cluster();
        cli.put("config", "{\"pause\":true}");
        cli.delete("leader");
        cli.delete("members/pg-1");
        cli.put("sync", "{\"leader\":\"pg-1\",\"sync_standby\":\"pg-2\"}");

        Outcome refused = cli.run("resume", "demo");

        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.errors())
                .contains(
                        "could promote a second primary", "Start the agent on pg-1,", "edit-config demo -s pause=null");
        assertThat(members.requests()).isEmpty();

        cli.put("members/pg-2", cli.get("members/pg-2").replace("streaming", "in archive recovery"));
        assertThat(cli.run("resume", "demo").code()).isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"detached\":false} | {} | 0",
                "{} | {} | 1",
                "{\"detached\":false} | {\"vip\":{\"address\":\"10.0.0.10/24\"}} | 1",
            })
    void resume_leaves_that_primary_to_synchronous_standbys_that_can_fence_it(
            String status, String settings, int code) {
        var cli = members.answering("GET /patroni", 200, status).cluster();
        cli.put("config", "{\"pause\":true,\"synchronous_mode\":true,\"regent\":" + settings + "}");
        cli.delete("leader");
        cli.delete("members/pg-1");
        cli.put("sync", "{\"leader\":\"pg-1\",\"sync_standby\":\"pg-2\"}");

        Outcome outcome = cli.run("resume", "demo");

        assertThat(outcome.code()).isEqualTo(code);
        assertThat(outcome.errors())
                .contains(
                        code == 0 ? "PostgreSQL on pg-1 may run without its agent" : "could promote a second primary");
    }

    @Test
    void on_a_terminal_resume_asks_before_it_has_that_primary_fenced() {
        var cli = members.answering("GET /patroni", 200, "{\"detached\":false}").cluster();
        cli.put("config", "{\"pause\":true,\"synchronous_mode\":true}");
        cli.delete("leader");
        cli.delete("members/pg-1");
        cli.put("sync", "{\"leader\":\"pg-1\",\"sync_standby\":\"pg-2\"}");

        Outcome declined = cli.onScreen(80).answering("n").run("resume", "demo");

        assertThat(declined.code()).isEqualTo(1);
        assertThat(declined.errors()).contains("the cluster stays paused");
        assertThat(members.requests().toString()).doesNotContain("PATCH");
    }

    @Spec("CTL-072")
    @Test
    void where_nobody_answers_a_pause_is_still_possible() {
        members.without("pg-1").without("pg-2").without("pg-3");

        assertThat(members.cluster().run("pause", "demo").errors())
                .endsWith(
                        "Error: Can not find accessible cluster member\nNo member of demo is reachable. Write to the DCS instead:"
                                + " regentctl edit-config demo -s pause=true\n");
    }

    @Spec({"CTL-003", "CTL-072"})
    @Test
    void a_refused_pause_is_told_and_no_failure_of_the_tool() {
        members.answering("PATCH /config", 401, "no auth");

        Outcome outcome = members.cluster().run("pause", "demo");

        assertThat(outcome.output()).isEqualTo("Failed: pause cluster management status code=401, (no auth)\n");
        assertThat(outcome.errors())
                .contains("pg-1 requires authentication: pass its agent's configuration file with -c");
        assertThat(outcome.code()).isZero();
    }

    @Spec("CTL-073")
    @Test
    void waiting_for_pause_names_who_has_not_noticed() {
        var cli = members.cluster().put("config", "{\"loop_wait\":0}");
        for (String aware : List.of("pg-1", "pg-2")) {
            cli.put("members/" + aware, cli.get("members/" + aware).replace("{", "{\"pause\":true,"));
        }

        assertThat(cli.run("pause", "demo", "--wait").output()).isEqualTo("""
                        'pause' request sent, waiting until it is recognized by all nodes
                        Not recognized within 1 seconds by: pg-3
                        Success: cluster management is paused
                        """);
    }

    @Spec("CTL-051")
    @Test
    void versions_are_told_of_tool_and_members() {
        members.answering(
                        "pg-1",
                        "GET /patroni",
                        200,
                        "{\"server_version\":150002,\"patroni\":{\"version\":\"4.1.0\",\"regent\":\"0.1.0\"}}")
                .answering("pg-2", "GET /patroni", 503, "{\"patroni\":{\"version\":\"4.1.0\"}}")
                .without("pg-3");

        assertThat(members.cluster().run("version").output())
                .isEqualTo("regentctl version " + RegentVersion.current() + "\n");
        assertThat(members.cluster().run("version", "demo").output().lines())
                .satisfiesExactly(
                        own -> assertThat(own).startsWith("regentctl version "),
                        empty -> assertThat(empty).isEmpty(),
                        first -> assertThat(first).isEqualTo("pg-1: Patroni 4.1.0 PostgreSQL 15.2 (Regent 0.1.0)"),
                        second -> assertThat(second).isEqualTo("pg-2: Patroni 4.1.0"),
                        third -> assertThat(third).startsWith("pg-3: failed to get version: "));
        assertThat(members.cluster().run("version", "demo", "pg-2", "nosuch").output())
                .endsWith("\n\npg-2: Patroni 4.1.0\n");
    }
}
