package io.regent.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Spec;
import io.regent.ctl.Cli.Outcome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A Citus cluster is several clusters under one name, and most commands can be told to mean one of them. */
class CitusTest {

    private final Cli cli = Cli.withKeys("citus");

    @Spec("CTL-041")
    @Test
    void one_group_is_shown_like_a_cluster_of_its_own() {
        assertThat(cli.run("list", "demo", "--group", "1").output()).isEqualTo("""
                + Citus cluster: demo (group: 1, 7300000000000000002) ------+-----+------------+-----+------------------+
                | Member  | Host     | Role    | State   | TL | Receive LSN | Lag | Replay LSN | Lag | Tags             |
                +---------+----------+---------+---------+----+-------------+-----+------------+-----+------------------+
                | work1-1 | 10.0.0.3 | Replica | running |  4 |     unknown |     |  0/2625A00 |  10 | nofailover: true |
                | work1-2 | 10.0.0.4 | Leader  | running |  4 |             |     |            |     |                  |
                +---------+----------+---------+---------+----+-------------+-----+------------+-----+------------------+
                 Maintenance mode: on
                 Switchover scheduled at: 2031-01-01T10:00:00+00:00
                                    from: work1-2
                                      to: work1-1
                """);
        assertThat(cli.run("list", "demo", "--group", "1", "-f", "tsv").output())
                .startsWith("Cluster\tGroup\tMember\t")
                .contains("\ndemo\t1\twork1-1\t");
        assertThat(cli.run("topology", "demo", "--group", "7").output())
                .startsWith("+ Citus cluster: demo (group: 7, uninitialized) ");
    }

    @Spec("CTL-013")
    @ParameterizedTest
    @CsvSource({
        "dsn demo, host=10.0.0.1 port=5432",
        "dsn demo --group 1, host=10.0.0.4 port=5432",
        "dsn demo -m a-worker, host=10.0.0.5 port=5432",
        "dsn demo -m a-worker --group 1, 'Error: Can not find a suitable member\na-worker is not a member of demo, which has work1-1, work1-2'",
        "pause demo --group 1, Error: Cluster is already paused",
        "resume demo --group 0, Error: Cluster is not paused",
        "doctor demo, 'Error: demo is a Citus cluster: doctor checks one group at a time. Pass the configuration file of one of its members with -c'",
        "history demo, 'Error: For Citus clusters the --group must me specified\nFor Citus clusters the --group must be specified. demo has the groups 0, 1, 2, 10'",
        "remove demo, 'Error: For Citus clusters the --group must me specified\nFor Citus clusters the --group must be specified. demo has the groups 0, 1, 2, 10'"
    })
    void a_group_says_which_cluster_is_meant(String command, String answer) {
        Outcome outcome = cli.run(command.split(" "));

        assertThat(outcome.output() + outcome.errors()).isEqualTo(answer + "\n");
        assertThat(outcome.code()).isEqualTo(answer.startsWith("Error") ? 1 : 0);
    }

    @Spec("CTL-013")
    @Test
    void what_each_group_has_for_itself_is_that_of_the_configuration() {
        cli.variable("PATRONI_CITUS_GROUP", "1").variable("PATRONI_CITUS_DATABASE", "app");

        assertThat(cli.run("show-config", "demo").output()).startsWith("loop_wait: 5\n");
        assertThat(cli.run("show-config", "demo", "--group", "0").output()).startsWith("loop_wait: 10\n");
        cli.run("edit-config", "demo", "--force", "-s", "ttl=40");
        assertThat(cli.get("1/config")).contains("\"ttl\":40");
        assertThat(cli.get("0/config")).contains("\"ttl\":30");
        assertThat(cli.run("list", "demo").output()).isEqualTo(Cli.resource("golden/citus/list.txt"));
    }

    @Test
    void neither_all_groups_nor_a_worker_are_restored() {
        String refusal = "demo is a Citus cluster, which Regent does not restore";
        assertThat(cli.run("restore", "demo", "--to", "latest").errors()).contains(refusal);

        cli.variable("PATRONI_CITUS_GROUP", "1").variable("PATRONI_CITUS_DATABASE", "app");

        assertThat(cli.run("restore", "demo", "--to", "latest").errors()).contains(refusal);
    }

    @Test
    void the_doctor_looks_at_the_group_of_the_configuration() {
        cli.variable("PATRONI_CITUS_GROUP", "7").variable("PATRONI_CITUS_DATABASE", "app");

        Outcome outcome = cli.run("doctor", "demo");

        assertThat(outcome.errors()).doesNotContain("Citus cluster");
        assertThat(outcome.output()).isNotEmpty();
    }

    @Spec("CTL-013")
    @Test
    void members_of_all_groups_are_meant_without_one() {
        Outcome outcome = cli.answering("n").run("reload", "demo");

        assertThat(outcome.output())
                .startsWith(Cli.resource("golden/citus/list.txt"))
                .contains("reload members coord-1, coord-2, work1-1, work1-2, work2-1, a-worker?");
        assertThat(cli.run("reload", "demo", "--group", "1").output()).contains("reload members work1-1, work1-2?");
    }

    @Spec({"CTL-014", "HA-202"})
    @Test
    void who_takes_over_is_decided_in_one_group() {
        Outcome forced = cli.run("switchover", "demo", "--force");
        assertThat(forced.errors())
                .isEqualTo(
                        "Error: For Citus clusters the --group must me specified\nFor Citus clusters the --group must be specified. demo has the groups 0, 1, 2, 10\n");
        assertThat(forced.code()).isEqualTo(1);

        Outcome asked = cli.answering("one", "0").run("switchover", "demo");
        assertThat(asked.output())
                .startsWith("Current cluster topology\n" + Cli.resource("golden/citus/list.txt"))
                .endsWith("Citus group: Error: 'one' is not a valid integer.\nCitus group: Primary [coord-1]: ");
        assertThat(cli.answering("1").run("failover", "demo").errors())
                .isEqualTo(
                        "Error: No candidates found to failover to\nNo member of demo is eligible for promotion: the tag nofailover is on work1-1\n");
        assertThat(cli.answering("work1-2")
                        .run("switchover", "demo", "--group", "1")
                        .output())
                .endsWith("Primary [work1-2]: ");
    }

    @Spec({"CTL-014", "HA-202"})
    @Test
    void one_group_is_removed_and_the_others_stay() {
        cli.answering("demo", "Yes I am aware", "work1-2").run("remove", "demo", "--group", "1");

        assertThat(cli.run("list", "demo", "-f", "tsv").output())
                .doesNotContain("work1")
                .contains("coord-1", "work2-1", "a-worker");
        assertThat(cli.get("1/config")).isEmpty();
    }
}
