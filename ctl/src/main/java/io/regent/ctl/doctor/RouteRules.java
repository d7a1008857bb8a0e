package io.regent.ctl.doctor;

import static io.regent.ctl.doctor.finding.Check.PGBOUNCER_PROBLEM;
import static io.regent.ctl.doctor.finding.Check.VIP_PROBLEM;

import io.regent.ctl.doctor.finding.Check;
import io.regent.ctl.doctor.finding.Finding;
import io.regent.ctl.doctor.finding.RemedyStep;
import io.regent.ctl.doctor.observation.Observations;
import io.regent.dcs.Member;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The clients' routes to the primary: what members report of PgBouncer and of the virtual IPs. */
final class RouteRules {

    static final List<Function<Observations, Optional<Finding>>> RULES = List.of(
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

    private RouteRules() {}

    private static Optional<Finding> finding(
            Check check, Observations seen, Function<Member, Optional<String>> problem, RemedyStep remedy) {
        List<String> evidence = seen.cluster().seen().stream()
                .flatMap(cluster -> cluster.members().stream())
                .flatMap(member -> problem.apply(member).map(text -> member.name() + ": " + text).stream())
                .toList();
        return evidence.isEmpty() ? Optional.empty() : Optional.of(new Finding(check, evidence, List.of(remedy)));
    }
}
