package io.regent.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.harness.WaitFor;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The hosts that a DBA counts as members of one cluster. */
record Cluster(String name, List<Host> hosts) {

    private static final Pattern JOIN = Pattern.compile("regent join \\S+ --token \\S+");

    Cluster {
        hosts = new CopyOnWriteArrayList<>(hosts);
    }

    /** Runs the join commands that init or regentctl have printed, one on each of the new hosts. */
    void join(List<Host> joining, String printed) {
        List<String> lines = joinCommands(printed);
        assertThat(lines).as("the join commands in: " + printed).hasSizeGreaterThanOrEqualTo(joining.size());
        joining.parallelStream()
                .forEach(host -> assertThat(host.runRecorded("%s --yes", lines.get(joining.indexOf(host))))
                        .doesNotContain("could not archive WAL"));
        hosts.addAll(joining);
    }

    static List<String> joinCommands(String printed) {
        return JOIN.matcher(printed).results().map(MatchResult::group).toList();
    }

    List<Host> running() {
        return hosts.stream().filter(Host::isOn).toList();
    }

    /** Waits until exactly one server is a primary. */
    Host primary() {
        return WaitFor.value("one primary in " + name, WaitFor.WAIT_LIMIT, () -> {
            List<Host> primaries = running().stream().filter(Cluster::isPrimary).toList();
            return primaries.stream().findFirst().filter(_ -> primaries.size() == 1);
        });
    }

    List<Host> standbys() {
        Host primary = primary();
        return running().stream().filter(host -> !host.equals(primary)).toList();
    }

    int version() {
        return Integer.parseInt(primary().query("SHOW server_version_num")) / 10_000;
    }

    void destroy() throws IOException {
        for (Host host : hosts) {
            host.close();
        }
    }

    private static boolean isPrimary(Host host) {
        return host.run(Host.POSTGRES + "psql -XAtc 'SELECT pg_is_in_recovery()'")
                .output()
                .equals("f\n");
    }
}
