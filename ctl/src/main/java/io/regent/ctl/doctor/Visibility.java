package io.regent.ctl.doctor;

import static io.regent.ctl.doctor.finding.Check.AGENT_LOGIN_REFUSED;
import static io.regent.ctl.doctor.finding.Check.AGENT_TLS_FAILS;
import static io.regent.ctl.doctor.finding.Check.DCS_SILENT;
import static io.regent.ctl.doctor.finding.Check.MEMBER_SILENT;
import static io.regent.ctl.doctor.finding.Check.NOT_EXAMINED;
import static io.regent.ctl.doctor.finding.Check.SERVER_SILENT;

import io.regent.ctl.doctor.finding.Check;
import io.regent.ctl.doctor.finding.Finding;
import io.regent.ctl.doctor.finding.RemedyStep;
import io.regent.ctl.doctor.observation.Observations;
import io.regent.ctl.doctor.observation.Sight;
import io.regent.ctl.doctor.observation.StoreSettings;
import io.regent.dcs.Cluster;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.operation.UpgradeRecord;
import io.regent.postgres.LoginFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** What could not be looked at, which may be anything but healthy. */
final class Visibility {

    static final List<Function<Observations, Optional<Finding>>> RULES = List.of(
            Visibility::store,
            Visibility::members,
            Visibility::servers,
            seen -> lockedOut(seen, AGENT_LOGIN_REFUSED, LoginFailure.REFUSED),
            seen -> lockedOut(seen, AGENT_TLS_FAILS, LoginFailure.TLS),
            Visibility::configuration);

    private Visibility() {}

    private static Optional<Finding> store(Observations seen) {
        return seen.silence().map(cause -> new Finding(DCS_SILENT, cause, look(seen)));
    }

    private static RemedyStep look(Observations seen) {
        StoreSettings store = seen.store().orElseThrow();
        return switch (store.description().contact()) {
            case AGENTS -> new RemedyStep("run", seen.site().program() + " raft status");
            case PLATFORM -> new RemedyStep("run", store.upkeep().look());
            case SERVERS, PROXY, GUIDE ->
                new RemedyStep(
                        "on the DCS hosts, " + String.join(", ", store.hosts()),
                        store.upkeep().look());
        };
    }

    private static Optional<Finding> members(Observations seen) {
        return silent(MEMBER_SILENT, seen.members(), "systemctl status regent patroni");
    }

    private static Optional<Finding> servers(Observations seen) {
        var expected = new LinkedHashMap<>(seen.servers());
        seen.cluster()
                .seen()
                .map(UpgradeRecord::in)
                .flatMap(UpgradeRecord::kept)
                .ifPresent(expected::remove);
        return silent(SERVER_SILENT, expected, "journalctl -e -u regent -u patroni");
    }

    /** By what each agent publishes: the login of this program comes from another host, or with another file. */
    private static Optional<Finding> lockedOut(Observations seen, Check check, LoginFailure failure) {
        var evidence = new ArrayList<String>();
        var remedy = new ArrayList<RemedyStep>();
        for (Member member : seen.cluster().seen().map(Cluster::members).orElse(List.of())) {
            member.problem()
                    .filter(problem -> problem.contains(failure.words()))
                    .ifPresent(problem -> {
                        evidence.add(member.name() + ": " + problem);
                        remedy.add(new RemedyStep(
                                "on the host of %s, fix what its message names, then reload the agent"
                                        .formatted(member.name()),
                                "systemctl reload regent"));
                    });
        }
        // Only the agent tries every role; regent --validate-config logs in as the superuser alone.
        remedy.add(new RemedyStep(
                "check that the message is gone, which can take 30 s",
                seen.site().program() + " list"));
        return Finding.ifAny(check, evidence, remedy);
    }

    private static <T> Optional<Finding> silent(Check check, Map<MemberName, Sight<T>> asked, String command) {
        var evidence = new ArrayList<String>();
        var remedy = new ArrayList<RemedyStep>();
        asked.forEach((member, sight) -> sight.silence().ifPresent(cause -> {
            evidence.add(member + ": " + cause);
            remedy.add(new RemedyStep("on the host of " + member, command));
        }));
        return Finding.ifAny(check, evidence, remedy);
    }

    private static Optional<Finding> configuration(Observations seen) {
        var evidence = new ArrayList<String>();
        if (!seen.isMembersFile()) {
            evidence.add(seen.site().file()
                    + " is not a member's configuration: the REST API settings, watchdog, files and services were"
                    + " not checked");
        }
        if (seen.isLive() && seen.servers().values().stream().anyMatch(Sight.NotAsked.class::isInstance)) {
            evidence.add("postgresql.authentication.superuser is not set in %s: PostgreSQL was not checked"
                    .formatted(seen.site().source("postgresql.authentication")));
        }
        return Finding.ifAny(
                NOT_EXAMINED,
                evidence,
                List.of(new RemedyStep(
                        "on the host of a member, with its configuration",
                        "regentctl -c /etc/regent/regent.yml doctor")));
    }
}
