package io.regent.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.dcs.DynamicConfig;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HbaReviewTest {

    private static final String AGENT = "hostssl all all samehost scram-sha-256";
    private static final String REWIND = "hostssl all all 10.0.0.0/24 scram-sha-256";
    private static final String REPLICATION = "hostssl replication replicator 10.0.0.0/24 scram-sha-256";
    private static final List<String> GOOD = List.of(AGENT, REWIND, REPLICATION);

    private final Map<String, Object> file = new HashMap<>(Map.of(
            "data_dir", "/data",
            "listen", "0.0.0.0:5432",
            "connect_address", "10.0.0.11:5432",
            "authentication",
                    Map.of(
                            "superuser",
                            role("regent"),
                            "replication",
                            role("replicator"),
                            "rewind",
                            role("rewinder"))));

    private List<Member> members = List.of(member("a", "10.0.0.11"), member("b", "10.0.0.12"));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            host replication all all md5                                       | fine
            host replication other, replicator 10.0.0.0 255.0.0.0 md5 # note   | fine
            host replication +standbys samenet md5                             | fine
            host replication /^rep .example.com ldap ldapserver=x              | fine
            host @databases @users db1 md5                                     | fine
            host replication "replicator" all md5                              | fine
            host replication "a#b,c" all md5                                   | fine
            include_dir hba.d                                                  | fine
            host replication +others all reject; host replication all all md5  | fine
            hostnossl replication all all reject; host replication all all md5 | fine
            host replication all 10.1.0.0/16 md5                               | warning
            host replication all 10.0.0.11/32 md5                              | warning
            hostssl replication all all cert                                   | warning
            host replication all all                                           | warning
            host replication all all scram                                     | warning
            host all all all md5                                               | fault
            host replication other all md5                                     | fault
            hostnossl replication all all md5                                  | fault
            local replication all peer; host replication all 127.0.0.1/32 md5  | fault
            host replication all all reject; host replication all all md5      | fault
            """)
    void replication_is_judged_as_far_as_the_text_tells(String lines, String expected) {
        HbaReview review = review(GOOD, List.of((AGENT + ";" + REWIND + ";" + lines).split(";", -1)));

        assertThat(outcome(review)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | host postgres regent 127.0.0.1/32 md5 | fine
            false | host all all ::1/128 md5              | fine
            false | host all all localhost md5            | fine
            false | host all all 0.0.0.0/0 md5            | fine
            false | local all all trust                   | fault
            false | host shop all samehost md5            | fault
            false | host all postgres samehost md5        | fault
            true  | local all regent md5                  | fine
            true  | local all all peer map=agents         | fine
            true  | local all all peer                    | warning
            true  | host all all samehost md5             | fault
            """)
    void the_agent_needs_the_way_in_that_it_uses(boolean socket, String line, String expected) {
        file.put("use_unix_socket", socket);

        HbaReview review =
                review(List.of("local all all md5", AGENT, REWIND, REPLICATION), List.of(line, REWIND, REPLICATION));

        assertThat(outcome(review)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.0.0.0/33",
                "10.0.0.5",
                "::1",
                "::1/129",
                "db1/24",
                "samenet/24",
                "10.0.0.0/",
                "10.0.0.0/x",
                "10.0.0.0/-1",
                "10.0.0.0/255.0.0.0",
                "10.0.0.256/32",
                "[::1]/128",
                "10.0.0.0/8 255.0.0.0",
                "db1 255.0.0.0",
                "10.0.0.0 ffff::",
                "::1 255.0.0.0",
                "10.0.0.0 255.0.0.256",
                "10.0.0.1/32,10.0.0.2/32",
                "db1, db2"
            })
    void an_address_that_postgresql_cannot_load_gives_a_warning(String address) {
        HbaReview review = review(GOOD, withFirstLineFor(address));

        assertThat(review.faults()).isEmpty();
        assertThat(review.warnings()).singleElement().asString().contains("line 1 is not a valid rule");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.0.0.5/32",
                "0.0.0.0/0",
                "10.0.0.1/8",
                "10.0.0.0/008",
                "10.0.0.0/+8",
                "10.1/16",
                "0x0a000000/8",
                "\"10.0.0.0/8\"",
                "::/0",
                "::1/128",
                "::ffff:10.0.0.0/104",
                "fe80::1%eth7/64",
                "10.0.0.5 255.255.255.255",
                "fd00:: ffff::",
                "::ffff:10.0.0.0 ::ffff:255.0.0.0",
                "all",
                "samenet",
                "db1",
                "1db",
                "cafe",
                ".example.com",
                "@hba/hosts"
            })
    void a_valid_address_gives_no_warning(String address) {
        assertThat(outcome(review(GOOD, withFirstLineFor(address)))).isEqualTo("fine");
    }

    @Test
    void a_stored_invalid_line_is_not_repeated_and_hides_no_new_one() {
        List<String> stored = withFirstLineFor("10.0.0.0/33");

        assertThat(outcome(review(stored, stored.reversed()))).isEqualTo("fine");
        assertThat(outcome(review(stored, withFirstLineFor("10.0.0.5")))).isEqualTo("warning");
    }

    @Test
    void the_lines_in_the_messages_fix_the_list() {
        String application = "hostssl shop app 10.0.0.0/24 scram-sha-256";
        HbaReview review = review(GOOD, List.of(application));

        assertThat(review.faults())
                .contains("postgresql.pg_hba: rejects replication from b (10.0.0.12) as the role replicator."
                        + " Put this line first: hostssl replication replicator 10.0.0.12/32 scram-sha-256");
        assertThat(review.warnings()).hasSize(2).allMatch(warning -> warning.contains("pg_rewind from"));
        List<String> fixed = Stream.of(review.faults(), review.warnings(), List.of(application))
                .flatMap(List::stream)
                .map(message -> message.replaceFirst(".*first: ", ""))
                .toList();
        assertThat(outcome(review(GOOD, fixed))).isEqualTo("fine");
    }

    @Test
    void the_first_list_is_judged_and_a_present_lockout_is_not_repeated() {
        assertThat(outcome(review(List.of(), List.of(AGENT, REWIND)))).isEqualTo("fault");
        assertThat(outcome(review(List.of(AGENT), List.of(AGENT, REWIND)))).isEqualTo("fine");
        assertThat(outcome(review(GOOD, List.of()))).isEqualTo("fine");
    }

    @Test
    void a_list_in_the_members_file_makes_the_shared_one_harmless() {
        file.put("pg_hba", GOOD);

        assertThat(outcome(review(GOOD, List.of(AGENT)))).isEqualTo("fine");
    }

    @Test
    void a_single_member_needs_no_replication_and_members_on_one_host_need_no_network() {
        members = List.of(member("a", "10.0.0.11"));
        assertThat(outcome(review(GOOD, List.of(AGENT)))).isEqualTo("fine");

        members = List.of(member("a", "127.0.0.2"), member("b", "127.0.0.3"));
        assertThat(outcome(review(List.of(), List.of(AGENT, "host replication all 127.0.0.1/32 md5"))))
                .isEqualTo("fine");
    }

    @Test
    void the_list_of_one_role_counts() {
        var after = new DynamicConfig(Map.of("postgresql", Map.of("pg_hba", GOOD, "pg_hba_replica", List.of(AGENT))));

        assertThat(HbaReview.of(config(GOOD), after, PostgresqlSettings.in(Map.of("postgresql", file)), () -> members)
                        .faults())
                .isNotEmpty()
                .allMatch(fault -> fault.startsWith("postgresql.pg_hba_replica: rejects replication"));
    }

    @Test
    void without_a_members_file_there_are_only_warnings() {
        assertThat(outcome(HbaReview.of(config(GOOD), config(List.of(AGENT)), Optional.empty(), () -> members)))
                .isEqualTo("warning");
    }

    private HbaReview review(List<String> before, List<String> after) {
        Optional<PostgresqlSettings> local = PostgresqlSettings.in(Map.of("postgresql", file));
        assertThat(local).isPresent();
        return HbaReview.of(config(before), config(after), local, () -> members);
    }

    private static List<String> withFirstLineFor(String address) {
        return List.of("host all all %s md5".formatted(address), AGENT, REWIND, REPLICATION);
    }

    private static String outcome(HbaReview review) {
        if (!review.faults().isEmpty()) {
            return "fault";
        }
        return review.warnings().isEmpty() ? "fine" : "warning";
    }

    private static DynamicConfig config(List<String> lines) {
        return new DynamicConfig(Map.of("postgresql", Map.of("pg_hba", lines, "use_pg_rewind", true)));
    }

    private static Map<String, Object> role(String name) {
        return Map.of("username", name, "password", "secret", "sslmode", "verify-full");
    }

    private static Member member(String name, String host) {
        return new Member(new MemberName(name), Map.of("conn_url", "postgres://%s:5432/postgres".formatted(host)));
    }
}
