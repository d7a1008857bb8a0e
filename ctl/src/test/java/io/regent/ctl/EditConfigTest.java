package io.regent.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Spec;
import io.regent.ctl.Cli.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EditConfigTest {

    private static final String CONFIG =
            "{\"ttl\":30,\"loop_wait\":10,\"postgresql\":{\"parameters\":{\"max_connections\":100}},\"a\":{\"b\":{\"c\":1}}}";

    private static final String REGENTS = "{\"regent\":{\"defaults\":\"regent\"}}";

    @TempDir
    private Path folder;

    private final Cli cli = new Cli().put("config", CONFIG);

    @Spec({"CTL-058", "IF-012"})
    @Test
    void a_change_is_shown_confirmed_and_written() {
        Outcome outcome = cli.answering("y").run("edit-config", "demo", "-s", "ttl=40");

        assertThat(outcome).isEqualTo(new Outcome(0, """
                        ---\s
                        +++\s
                        @@ -5,4 +5,4 @@
                         postgresql:
                           parameters:
                             max_connections: 100
                        -ttl: 30
                        +ttl: 40
                        Apply these changes? [y/N]: Configuration changed
                        """, ""));
        assertThat(cli.get("config")).isEqualTo(CONFIG.replace("30", "40"));
    }

    @Test
    void the_first_virtual_ip_comes_with_the_command_that_grants_its_capability() {
        String vip = "regent.vip={address: 192.0.2.9/24, interface: eth0}";

        assertThat(cli.answering("n").run("edit-config", "demo", "-s", vip).errors())
                .contains("AmbientCapabilities=CAP_NET_ADMIN", "regent --replace");
        cli.run("edit-config", "demo", "--force", "-s", vip);
        assertThat(cli.run("edit-config", "demo", "--force", "-s", "regent.vip.interface=eth1")
                        .errors())
                .isEmpty();
    }

    @Test
    void a_pg_hba_that_locks_the_cluster_out_is_refused_with_a_members_file_and_questioned_without()
            throws IOException {
        String file = Files.writeString(folder.resolve("member.yml"), """
                        scope: demo
                        postgresql:
                          data_dir: /data
                          listen: 10.0.0.11:5432
                          authentication:
                            superuser: {username: regent, password_command: 'false'}
                            replication: {username: replicator, password: x}
                        """).toString();
        cli.put("members/a", "{\"conn_url\":\"postgres://10.0.0.11:5432/postgres\"}")
                .put("members/b", "{\"conn_url\":\"postgres://10.0.0.12:5432/postgres\"}");
        String closed = "postgresql.pg_hba=[host shop app all md5]";

        Outcome refused = cli.run("-c", file, "edit-config", "--force", "-s", closed);
        Outcome asked = cli.answering("n").run("edit-config", "demo", "-s", closed);

        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.errors())
                .contains("host postgres regent samehost scram-sha-256", "host replication replicator 10.0.0.12/32");
        assertThat(asked.errors()).contains("WARNING - postgresql.pg_hba: probably rejects replication from b");
        assertThat(cli.get("config")).isEqualTo(CONFIG);

        String open = "postgresql.pg_hba=[host all all all md5, host replication replicator all md5]";
        assertThat(cli.run("-c", file, "edit-config", "--force", "-q", "-s", open))
                .isEqualTo(new Outcome(0, "Configuration changed\n", ""));
    }

    @Test
    void what_has_no_effect_is_reported_before_it_is_written() {
        assertThat(cli.run("edit-config", "demo", "--force", "-s", "loop_wiat=5", "-p", "work_memm=1MB")
                        .errors())
                .contains("WARNING - loop_wiat: is unknown and has no effect. Did you mean loop_wait?")
                .containsPattern(
                        "WARNING - postgresql.parameters.work_memm: unknown parameter in PostgreSQL [0-9]+; it is ignored");
        assertThat(cli.get("config")).contains("loop_wiat", "work_memm");
    }

    @ParameterizedTest
    @CsvSource({
        "-s, loop_wiat=5, loop_wiat: is unknown",
        "-s, ttl=1, ttl: 1 is too small",
        "-p, port=1, postgresql.parameters.port: has no effect",
        "-p, max_conections=200, postgresql.parameters.max_conections: unknown parameter",
        "-p, max_connections=150.5, postgresql.parameters.max_connections: 150.5 is not a whole number",
        "-p, work_mem=1, postgresql.parameters.work_mem: 1 is not allowed"
    })
    void what_would_not_work_as_written_is_refused_with_regents_defaults_only(
            String option, String change, String reason) {
        assertThat(cli.run("edit-config", "demo", "--force", option, change).code())
                .isZero();
        cli.put("config", REGENTS);

        Outcome outcome = cli.run("edit-config", "demo", "--force", option, change);

        assertThat(outcome.code()).isEqualTo(1);
        assertThat(outcome.errors()).startsWith("Error: ").contains(reason);
        assertThat(cli.get("config")).isEqualTo(REGENTS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"ttl=20", "postgresql.parameters.work_mem=1.5GB", "postgresql.parameters.random_page_cost=1.1"})
    void a_setting_that_works_is_stored_beside_an_old_mistake(String change) {
        cli.put("config", REGENTS).patch("config", "\"loop_wiat\":5");

        assertThat(cli.run("edit-config", "demo", "--force", "-s", change).code())
                .isZero();
    }

    @Test
    void the_members_try_the_parameters_and_one_that_is_down_does_not_prevent_a_change() throws IOException {
        try (var members = new StubMembers().answering("POST /parameter-check", 200, "{\"problems\":[]}")) {
            Cli cluster = members.cluster().put("config", REGENTS);
            List.of("pg-1", "pg-2", "pg-3").forEach(name -> cluster.patch("members/" + name, "\"regent\":\"1\""));
            members.answering("pg-2", "POST /parameter-check", 200, "{\"problems\":[\"no huge pages\"]}")
                    .andThen("pg-2", "POST /parameter-check", 200, "{\"problems\":[]}")
                    .without("pg-3");

            assertThat(cluster.run("edit-config", "demo", "--force", "-p", "huge_pages=on")
                            .errors())
                    .contains("was not stored", "no huge pages (on pg-2)");
            assertThat(cluster.get("config")).isEqualTo(REGENTS);

            Outcome custom =
                    cluster.run("edit-config", "demo", "--force", "-p", "of_our_build=1", "-p", "app.token=hunter2");

            assertThat(custom.code()).isZero();
            assertThat(custom.errors()).contains("The parameters were not checked on pg-3");
            assertThat(members.requests())
                    .anyMatch(request -> request.contains("of_our_build"))
                    .noneMatch(request -> request.contains("hunter2"));
        }
    }

    @Spec({"LES-116", "CFG-158"})
    @ParameterizedTest
    @CsvSource({
        "-s, ttl=soon, ttl: 'soon' is not allowed",
        "-p, 'max_connections=300,work_mem=1', 'postgresql.parameters.max_connections: 300,work_mem=1 is not allowed'"
    })
    void what_no_member_could_use_is_not_stored(String option, String change, String reason) {
        Outcome outcome = cli.run("edit-config", "demo", "--force", "-q", option, change);

        assertThat(outcome.code()).isEqualTo(1);
        assertThat(outcome.errors())
                .startsWith("Error: The dynamic configuration was not stored, because it is invalid: " + reason);
        assertThat(cli.get("config")).isEqualTo(CONFIG);
    }

    @Test
    void a_parameter_is_judged_by_the_version_that_the_leader_tells() throws IOException {
        try (var members = new StubMembers().answering("GET /patroni", 200, "{\"server_version\": 150004}")) {
            assertThat(members.cluster()
                            .run("edit-config", "demo", "--force", "-p", "io_method=sync")
                            .errors())
                    .contains(
                            "postgresql.parameters.io_method: unknown parameter in PostgreSQL 15, it exists in PostgreSQL 18");
        }
    }

    /** The settings that all share are told to everybody who asks a member for them, and a file of an agent has passwords in it. */
    @Test
    void the_file_of_a_member_does_not_become_what_all_share() throws IOException {
        String file = Files.writeString(folder.resolve("r.yml"), """
                        scope: s
                        name: n
                        etcd3: {host: '127.0.0.1:2379'}
                        bootstrap: {dcs: {ttl: 30}}
                        postgresql:
                          parameters: {work_mem: 8MB}
                          authentication: {superuser: {username: postgres, password: s3cret}}
                        """).toString();

        for (String option : List.of("--apply", "--replace")) {
            Outcome outcome = cli.run("edit-config", "demo", option, file, "--force");

            assertThat(outcome.code()).isEqualTo(1);
            assertThat(outcome.errors())
                    .startsWith("Error: Nothing was changed. ")
                    .contains("scope", "name", "etcd3", "bootstrap", "postgresql.authentication", "bootstrap.dcs");
            assertThat(outcome.output() + outcome.errors()).doesNotContain("s3cret");
            assertThat(cli.get("config")).isEqualTo(CONFIG);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "postgresql.authentication.superuser.password=x",
                "restapi.authentication={username: a, password: b}",
                "tags.nofailover=true",
                "postgresql.data_dir=/data"
            })
    void one_such_setting_is_refused_as_well_and_can_be_taken_out(String assignment) {
        assertThat(cli.run("edit-config", "demo", "-q", "--force", "-s", assignment)
                        .code())
                .isEqualTo(1);
        assertThat(cli.get("config")).isEqualTo(CONFIG);

        cli.put(
                "config",
                "{\"postgresql\":{\"authentication\":{\"superuser\":{\"password\":\"x\"}}},\"restapi\":{\"a\":1}}");
        cli.run("edit-config", "demo", "-q", "--force", "-s", "ttl=40");
        assertThat(cli.get("config")).contains("\"ttl\":40");
        cli.run("edit-config", "demo", "-q", "--force", "-s", "postgresql.authentication=null", "-s", "restapi=null");
        assertThat(cli.get("config")).isEqualTo("{\"ttl\":40}");
    }

    @Spec("CTL-058")
    @Test
    void a_no_changes_nothing_and_silence_aborts() {
        assertThat(cli.answering("n").run("edit-config", "demo", "-s", "ttl=40").code())
                .isZero();
        assertThat(cli.answering().run("edit-config", "demo", "-s", "ttl=40"))
                .satisfies(outcome -> assertThat(outcome.code()).isEqualTo(1))
                .satisfies(outcome -> assertThat(outcome.errors()).isEqualTo("Aborted!\n"));
        assertThat(cli.get("config")).isEqualTo(CONFIG);
    }

    @Spec({"CTL-055", "CTL-061"})
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "x=yes | {`ttl`:30,`x`:true}",
                "x=\"yes\" | {`ttl`:30,`x`:`yes`}",
                "x=[1, 2] | {`ttl`:30,`x`:[1,2]}",
                "x={q: 1} | {`ttl`:30,`x`:{`q`:1}}",
                "x=0x10 | {`ttl`:30,`x`:16}",
                "x=1e3 | {`ttl`:30,`x`:`1e3`}",
                "x=a=b | {`ttl`:30,`x`:`a=b`}",
                "x=  ab   | {`ttl`:30,`x`:`ab`}",
                "a.b.c=1 | {`ttl`:30,`a`:{`b`:{`c`:1}}}",
                "ttl= | {}",
                "ttl=null | {}"
            })
    void a_setting_is_read_as_yaml(String assignment, String config) {
        cli.put("config", "{\"ttl\":30}").run("edit-config", "demo", "--force", "-q", "-s", assignment);

        assertThat(cli.get("config")).isEqualTo(config.replace('`', '"'));
    }

    @Spec("CTL-055")
    @Test
    void a_value_in_the_way_becomes_a_map() {
        cli.put("config", "{\"a\":1}").run("edit-config", "demo", "--force", "-q", "-s", "a.x=5");

        assertThat(cli.get("config")).isEqualTo("{\"a\":{\"x\":5}}");
    }

    @Spec({"CTL-055", "CTL-056", "CTL-060"})
    @Test
    void maps_that_are_left_empty_go_and_parameters_keep_their_dots() {
        String[] arguments = {"edit-config", "demo", "--force", "-s", "a.b.c=null", "--pg", "auto_explain.x=5s"};

        assertThat(cli.run(arguments).output()).isEqualTo("""
                        ---\s
                        +++\s
                        @@ -1,8 +1,6 @@
                        -a:
                        -  b:
                        -    c: 1
                         loop_wait: 10
                         postgresql:
                           parameters:
                        +    auto_explain.x: 5s
                             max_connections: 100
                         ttl: 30
                        Configuration changed
                        """);
        assertThat(cli.run(arguments).output()).isEqualTo("Not changed\n");
        assertThat(cli.run("edit-config", "demo", "--force", "-q", "-p", "auto_explain.x=")
                        .output())
                .isEqualTo("Configuration changed\n");
        assertThat(cli.get("config")).doesNotContain("auto_explain");
    }

    @Test
    void a_placeholder_for_archiving_is_marked_as_unused_and_survives_a_round_trip() {
        cli.put("config", "{\"postgresql\":{\"parameters\":{\"archive_command\":\"/bin/true\"}}}");
        assertThat(cli.run("show-config", "demo").output()).doesNotContain("#");
        cli.patch("config", "\"regent\":{\"backup\":{\"repository\":\"/backups\"}}");

        String shown = cli.run("show-config", "demo").output();

        assertThat(shown).containsPattern("# .*not in use.*pgBackRest.*\n    archive_command: /bin/true\n");
        assertThat(cli.answering(shown)
                        .run("edit-config", "demo", "--force", "--replace", "-")
                        .output())
                .isEqualTo("Not changed\n");
        cli.run("edit-config", "demo", "--force", "-p", "archive_command=cp %p /archive");
        assertThat(cli.run("show-config", "demo").output()).contains("cp %p").doesNotContain("#");
    }

    @Test
    void a_mask_keeps_the_stored_secret_and_is_never_stored() {
        cli.run("edit-config", "demo", "--force", "-p", "app.token=hunter2");
        String stored = cli.get("config");

        assertThat(cli.run("edit-config", "demo", "--force", "-p", "app.token='********'")
                        .output())
                .isEqualTo("Not changed\n");
        assertThat(cli.run("edit-config", "demo", "--force", "-p", "app.secret='********'")
                        .toString())
                .contains("app.secret: the mask");
        assertThat(cli.get("config")).isEqualTo(stored).contains("hunter2");
    }

    @Spec("CTL-057")
    @Test
    void files_are_applied_or_replace_everything() throws IOException {
        String file = Files.writeString(folder.resolve("x.yaml"), "ttl: 20\nloop_wait: null\n")
                .toString();

        cli.run("edit-config", "demo", "--force", "--apply", file);
        assertThat(cli.get("config")).contains("\"ttl\":20", "max_connections").doesNotContain("loop_wait");

        cli.run("edit-config", "demo", "--force", "--replace", file, "-s", "ttl=21");
        assertThat(cli.get("config")).isEqualTo("{\"ttl\":21}");

        String other = Files.writeString(folder.resolve("y.yaml"), "a: 1\nttl: 22\nb: 2\n")
                .toString();
        cli.run("edit-config", "demo", "--force", "-p", "x=1", "-s", "a=3", "--apply", other, "--replace", file);
        assertThat(cli.get("config"))
                .isEqualTo("{\"ttl\":22,\"a\":3,\"b\":2,\"postgresql\":{\"parameters\":{\"x\":1}}}");

        assertThat(cli.run("edit-config", "demo", "--apply", "/nonexistent").code())
                .isEqualTo(1);
    }

    @Spec("CTL-057")
    @Test
    void what_comes_from_the_input_is_only_written_by_force() {
        cli.put("config", "{\"ttl\":20}").answering("ttl: 21");

        assertThat(cli.run("edit-config", "demo", "--apply", "-").output())
                .isEqualTo("--- \n+++ \n@@ -1 +1 @@\n-ttl: 20\n+ttl: 21\nUse --force option to apply changes\n");
        assertThat(cli.get("config")).isEqualTo("{\"ttl\":20}");
        assertThat(cli.run("edit-config", "demo", "--apply", "-", "--force", "-q")
                        .output())
                .isEqualTo("Configuration changed\n");
        assertThat(cli.get("config")).isEqualTo("{\"ttl\":21}");
    }

    @Spec("CTL-057")
    @Test
    void a_text_in_another_encoding_is_refused_and_nothing_is_written() throws IOException {
        byte[] latin1 = "note: Gr\u00F6\u00DFe".getBytes(StandardCharsets.ISO_8859_1);
        Path file = Files.write(folder.resolve("latin1.yml"), latin1);
        String problem = ": line 1 is not text in UTF-8; save it in UTF-8\n";

        assertThat(cli.given(latin1).run("edit-config", "demo", "--force", "--apply", "-"))
                .isEqualTo(new Outcome(1, "", "Error: Standard input" + problem));
        assertThat(cli.run("edit-config", "demo", "--force", "--replace", file.toString()))
                .isEqualTo(new Outcome(1, "", "Error: " + file + problem));
        assertThat(cli.get("config")).isEqualTo(CONFIG);
    }

    @Spec("CTL-057")
    @Test
    void a_text_of_windows_is_read() {
        cli.given("\uFEFFnote: Gr\u00F6\u00DFe\r\n".getBytes(StandardCharsets.UTF_16LE))
                .run("edit-config", "demo", "--force", "--apply", "-");

        assertThat(cli.get("config")).contains("\"note\":\"Gr\\u00f6\\u00dfe\"");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-p | cluster_name=0123 | postgresql.parameters.cluster_name: is read as '83', because 0123 without quotes",
                "-p | app.version=1.10 | postgresql.parameters.app.version: is read as '1.1', because 1.10 without quotes",
                "-s | a={b: &x} | a.b: loses its first word",
                "-s | a=12:30 | a: is a string for Regent, but a base-60 number for Patroni",
                "-s | a={b: 1, b: 2} | a.b: is set more than once; the last value is used. (the command line)",
            })
    void what_yaml_makes_of_a_text_is_reported_where_it_was_typed(String option, String assignment, String warning) {
        Outcome outcome = cli.run("edit-config", "demo", "--force", "-q", option, assignment);

        assertThat(outcome.errors()).contains("WARNING - " + warning);
    }

    @Spec("CTL-054")
    @Test
    void an_editor_is_given_the_yaml_and_its_file_is_removed() throws IOException {
        Path editor = Files.createFile(
                folder.resolve("editor"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.writeString(editor, "#!/bin/sh\necho \"$1\" > %s/name\nsed -i s/30/31/ \"$1\"\n".formatted(folder));

        Outcome outcome =
                cli.variable("EDITOR", editor.toString()).answering("y").run("edit-config", "demo", "-q");

        assertThat(outcome.output()).isEqualTo("Apply these changes? [y/N]: Configuration changed\n");
        assertThat(cli.get("config")).contains("\"ttl\":31", "\"loop_wait\":10");
        Path edited = Path.of(Files.readString(folder.resolve("name")).strip());
        assertThat(edited.getFileName().toString()).matches("demo-config-.*\\.yaml");
        assertThat(edited).doesNotExist();
    }

    @Spec("CTL-054")
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "s/30/[/ | the edited file is not valid YAML | 'ttl: ['",
                "s/100/many/ | The dynamic configuration was not stored, because it is invalid | 'max_connections: many'",
                "s/^ttl/restapi/ | Nothing was changed | 'restapi: 30'",
            })
    void what_was_edited_is_kept_when_it_is_refused(String slip, String reason, String written) throws IOException {
        Outcome outcome = cli.variable("EDITOR", "sed -i " + slip).run("edit-config", "demo", "-q");

        assertThat(outcome.errors()).contains(reason);
        assertThat(cli.get("config")).isEqualTo(CONFIG);
        Path kept = Path.of(outcome.errors().strip().replaceFirst("(?s).* Your edits are saved in ", ""));
        assertThat(kept).content().contains("loop_wait: 10", written);
        Files.delete(kept);
    }

    @Spec("CTL-054")
    @Test
    void nothing_is_left_when_the_question_stays_without_an_answer() throws IOException {
        Path editor = Files.createFile(
                folder.resolve("editor"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.writeString(editor, "#!/bin/sh\necho \"$1\" > %s/name\nsed -i s/30/31/ \"$1\"\n".formatted(folder));

        Outcome outcome = cli.variable("EDITOR", editor.toString()).answering().run("edit-config", "demo", "-q");

        assertThat(outcome.code()).isEqualTo(1);
        assertThat(cli.get("config")).isEqualTo(CONFIG);
        assertThat(Path.of(Files.readString(folder.resolve("name")).strip())).doesNotExist();
    }

    @Spec("CTL-054")
    @Test
    void an_editor_may_have_options() {
        cli.variable("EDITOR", "sed -i s/30/31/").run("edit-config", "demo", "--force");

        assertThat(cli.get("config")).contains("\"ttl\":31", "\"loop_wait\":10");
    }

    @Spec({"CTL-054", "CTL-055", "CTL-060", "CTL-061"})
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/bin/false | demo | '' | 'Editor exited with return code 1\nNothing was changed'",
                "/nonexistent | demo | '' | EDITOR: /nonexistent cannot be started",
                "/bin/true | demo | -s ttl | Invalid parameter setting ttl",
                "/bin/true | demo | -p x | Invalid parameter setting postgresql.parameters.x",
                "/bin/true | demo | -s d=2026-01-01 | the value of d: 2026-01-01 is a date",
                "/bin/true | demo | -s d=[1,-.inf] | the value of d: -.inf is a date or a non-finite number",
                "/bin/true | demo | -s d=[ | the value of d is not valid YAML",
                "/bin/true | nosuch | -s ttl=1 | 'The config key does not exist in the cluster nosuch\nThe DCS has no dynamic configuration of nosuch at /service/nosuch/'"
            })
    void what_cannot_be_written_is_refused(String editor, String cluster, String arguments, String reason) {
        String[] words = ("edit-config " + cluster + " " + arguments).strip().split(" ", -1);

        Outcome outcome = cli.variable("EDITOR", editor).run(words);

        assertThat(outcome.code()).isEqualTo(1);
        assertThat(outcome.errors()).startsWith("Error: " + reason);
        assertThat(cli.get("config")).isEqualTo(CONFIG);
    }

    @Spec("CTL-060")
    @Test
    void a_change_by_somebody_else_in_the_meantime_wins() {
        cli.onPrompt("Apply these changes?", () -> cli.put("config", "{\"ttl\":99}"));

        Outcome outcome = cli.answering("y").run("edit-config", "demo", "-s", "ttl=31");

        assertThat(outcome.code()).isEqualTo(1);
        assertThat(outcome.errors())
                .isEqualTo("Error: Config modification aborted due to concurrent changes\nRun the command again\n");
        assertThat(cli.get("config")).isEqualTo("{\"ttl\":99}");
    }
}
