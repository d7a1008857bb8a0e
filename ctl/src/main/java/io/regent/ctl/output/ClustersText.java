package io.regent.ctl.output;

import io.regent.cluster.finding.Advice;
import io.regent.cluster.finding.Check;
import io.regent.cluster.finding.Evidence;
import io.regent.cluster.finding.Finding;
import io.regent.cluster.finding.Findings;
import io.regent.cluster.finding.Remedy;
import io.regent.cluster.finding.Severity;
import io.regent.ctl.output.NamedCluster.Part;
import io.regent.dcs.Cluster;
import io.regent.dcs.Initialization;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Many clusters at a glance, those in trouble first; each group of a Citus cluster is one of them. */
public final class ClustersText {

    private static final double MEGABYTE = 1 << 20;
    private static final List<Column> COLUMNS = List.of(
            Column.left("Cluster"),
            Column.left("Leader"),
            Column.right("Members"),
            Column.right("Lag in MB"),
            Column.left("State"));

    private record Glance(String name, Optional<Integer> group, Cluster cluster, List<Finding> troubles) {

        String title() {
            return name + group.map(number -> ", group " + number).orElse("");
        }

        Optional<Severity> worst() {
            return troubles.stream().map(Finding::severity).findFirst();
        }

        /** Of the standby that has replayed least. */
        OptionalLong lag() {
            return cluster.members().stream()
                    .filter(member -> !cluster.isLedBy(member.name()))
                    .flatMap(member -> member.replayLsn().or(member::walPosition).stream())
                    .mapToLong(reached -> reached.bytesBehind(cluster.status().optime()))
                    .max();
        }

        /** Of a member that has a console; the leader's knows most. */
        Optional<String> apiUrl() {
            return Stream.concat(cluster.leaderMember().stream(), cluster.members().stream())
                    .filter(Member::isRegent)
                    .map(Member::apiUrl)
                    .flatMap(Optional::stream)
                    .findFirst();
        }
    }

    private final List<Glance> glances;

    /**
     * @param read what is recorded under each name; what is no cluster is left out
     * @param unread why that of other names is not known
     */
    public ClustersText(List<NamedCluster> read, Map<String, String> unread) {
        this.glances = Stream.concat(
                        read.stream()
                                .flatMap(named -> named.parts().stream()
                                        .filter(part -> isCluster(part.cluster()))
                                        .map(part -> glance(named.name(), part))),
                        unread.entrySet().stream().map(ClustersText::unknown))
                .sorted(Comparator.comparing((Glance glance) -> glance.worst()
                                .map(List.of(Severity.values())::indexOf)
                                .orElse(Integer.MAX_VALUE))
                        .thenComparing(Glance::name))
                .toList();
    }

    private static boolean isCluster(Cluster cluster) {
        return !cluster.members().isEmpty() || !(cluster.initialization() instanceof Initialization.Absent);
    }

    private static Glance glance(String name, Part part) {
        List<Finding> findings = Findings.of(
                Evidence.of(part.cluster(), Optional.empty(), Optional.empty()), new Advice(name, part.group()));
        return new Glance(
                name,
                part.group(),
                part.cluster(),
                findings.stream().filter(Finding::isProblem).toList());
    }

    private static Glance unknown(Map.Entry<String, String> cause) {
        var unread = new Finding(
                Check.DCS_SILENT, cause.getValue(), new Remedy("Query the REST API of one of its members."));
        return new Glance(cause.getKey(), Optional.empty(), Cluster.EMPTY, List.of(unread.rated(Severity.WARNING)));
    }

    /** A row for each, and below the worst that is wrong with each. Each line is ended. */
    public String table() {
        return Table.of(new Sheet(
                        COLUMNS, glances.stream().map(ClustersText::row).toList()))
                + glances.stream()
                        .flatMap(glance -> glance.troubles().stream()
                                .limit(1)
                                .map(worst ->
                                        " %s: %s\n".formatted(glance.title(), ClusterText.onOneLine(worst.cause()))))
                        .collect(Collectors.joining());
    }

    private static List<Object> row(Glance glance) {
        OptionalLong lag = glance.lag();
        return List.of(
                glance.title(),
                glance.cluster().leader().map(MemberName::value).orElse(""),
                glance.cluster().members().size(),
                lag.isPresent() ? Math.round(lag.getAsLong() / MEGABYTE) : "",
                glance.worst().map(Severity::word).orElse("well"));
    }

    /** For machines, on one line that is ended. */
    public String json() {
        return JsonText.of(Map.of(
                        "clusters", glances.stream().map(ClustersText::fields).toList())) + "\n";
    }

    private static Map<String, Object> fields(Glance glance) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("name", glance.name());
        glance.group().ifPresent(number -> fields.put("group", number));
        glance.cluster().leader().ifPresent(leader -> fields.put("leader", leader.value()));
        fields.put("members", glance.cluster().members().size());
        glance.lag().ifPresent(bytes -> fields.put("lag", bytes));
        glance.apiUrl().ifPresent(url -> fields.put("api_url", url));
        fields.put("troubles", glance.troubles().stream().map(Finding::fields).toList());
        return fields;
    }
}
