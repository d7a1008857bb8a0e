package io.regent.ctl.doctor;

import static io.regent.ctl.doctor.finding.Check.CONNECTIONS_EXHAUSTED;
import static io.regent.ctl.doctor.finding.Check.PGBOUNCER_PROBLEM;
import static io.regent.ctl.doctor.finding.Check.READ_ONLY;
import static io.regent.ctl.doctor.finding.Check.VIP_PROBLEM;

import io.regent.ctl.doctor.finding.Check;
import io.regent.ctl.doctor.finding.Finding;
import io.regent.ctl.doctor.finding.RemedyStep;
import io.regent.ctl.doctor.observation.Observations;
import io.regent.dcs.Cluster;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.WritesBlocked;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** What keeps clients from a healthy server, as members report it: its settings, PgBouncer, the virtual IPs. */
final class ClientRules {

    static final List<Function<Observations, Optional<Finding>>> RULES = List.of(
            ClientRules::readOnly,
            ClientRules::connectionsExhausted,
            seen -> finding(
                    PGBOUNCER_PROBLEM,
                    seen,
                    Member::pgbouncerProblem,
                    new RemedyStep(
                            "on the host of that PgBouncer, check that it runs, and read its log",
                            "systemctl status pgbouncer")),
            seen -> finding(
                    VIP_PROBLEM,
                    seen,
                    Member::vipProblem,
                    new RemedyStep(
                            "on that host, check vip.interface, and that the service has CAP_NET_ADMIN",
                            "ip address && systemctl show regent -p AmbientCapabilities")));

    private ClientRules() {}

    private static Optional<Finding> readOnly(Observations seen) {
        return seen.cluster()
                .seen()
                .flatMap(WritesBlocked::in)
                .filter(blocked -> blocked.cause() == WritesBlocked.Cause.READ_ONLY)
                .map(blocked -> new Finding(READ_ONLY, List.of(blocked.detail()), allowWrites(seen)));
    }

    private static List<RemedyStep> allowWrites(Observations seen) {
        List<MemberName> primary =
                seen.cluster().seen().flatMap(Cluster::leader).stream().toList();
        var steps = new ArrayList<>(new ParameterRemedy(seen, "default_transaction_read_only", "off").on(primary));
        steps.add(new RemedyStep("if it is still on, it was set with SQL; on the primary", """
                SET default_transaction_read_only = off;
                ALTER ROLE ALL RESET default_transaction_read_only;
                ALTER SYSTEM RESET default_transaction_read_only;
                SELECT pg_reload_conf();"""));
        return steps;
    }

    private static Optional<Finding> connectionsExhausted(Observations seen) {
        var remedy = new RemedyStep(
                "end idle sessions, shrink the applications' pools, or raise max_connections; to see who holds the slots, as a superuser",
                "SELECT usename, application_name, state, count(*) FROM pg_stat_activity GROUP BY 1, 2, 3;");
        return finding(CONNECTIONS_EXHAUSTED, seen, Member::connectionsProblem, remedy);
    }

    private static Optional<Finding> finding(
            Check check, Observations seen, Function<Member, Optional<String>> problem, RemedyStep remedy) {
        List<String> evidence = seen.cluster().seen().stream()
                .flatMap(cluster -> cluster.members().stream())
                .flatMap(member -> problem.apply(member).map(text -> member.name() + ": " + text).stream())
                .toList();
        return Finding.ifAny(check, evidence, List.of(remedy));
    }
}
