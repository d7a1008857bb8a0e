package io.regent.ctl.doctor;

import static io.regent.cluster.finding.Check.NOT_EXAMINED;
import static io.regent.cluster.finding.Check.SERVER_SILENT;

import io.regent.cluster.doctor.DoctorFinding;
import io.regent.cluster.doctor.RemedyStep;
import io.regent.ctl.doctor.observation.ObservationResult;
import io.regent.ctl.doctor.observation.Observations;
import io.regent.ctl.doctor.observation.SettingsDocument;
import io.regent.dcs.DivergedCommits;
import io.regent.dcs.operation.UpgradeRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reports what {@code doctor} could not check, so that it is not assumed to be healthy. */
final class CoverageRules {

    static final List<Function<Observations, Optional<DoctorFinding>>> RULES =
            List.of(CoverageRules::checkUnreachableServers, CoverageRules::checkIncompleteConfiguration);

    private CoverageRules() {}

    private static Optional<DoctorFinding> checkUnreachableServers(Observations observations) {
        var expected = new LinkedHashMap<>(observations.servers());
        observations
                .cluster()
                .observed()
                .map(UpgradeRecord::in)
                .flatMap(UpgradeRecord::rollbackStandby)
                .ifPresent(expected::remove);
        observations.cluster().observed().stream()
                .flatMap(cluster -> cluster.members().stream())
                .filter(member -> member.data()
                        .divergedCommits()
                        .filter(DivergedCommits::kept)
                        .isPresent())
                .forEach(member -> expected.remove(member.name()));
        var evidence = new ArrayList<String>();
        var remedy = new ArrayList<RemedyStep>();
        expected.forEach((member, result) -> result.unreachableCause().ifPresent(cause -> {
            evidence.add(member + ": " + cause);
            remedy.add(new RemedyStep("on the host of " + member, "journalctl -e -u regent -u patroni"));
        }));
        return DoctorFinding.ifAny(SERVER_SILENT, evidence, remedy);
    }

    private static Optional<DoctorFinding> checkIncompleteConfiguration(Observations observations) {
        var evidence = new ArrayList<String>();
        var remedy = new RemedyStep(
                "on the host of a member, with its configuration", "regentctl -c /etc/regent/regent.yml doctor");
        if (!observations.isMemberConfig()) {
            evidence.add(observations.clusterTarget().file()
                    + " is not a member's configuration: the REST API settings, watchdog, files and services were"
                    + " not checked");
        }
        if (observations.isLive()
                && observations.servers().values().stream().anyMatch(ObservationResult.NotObserved.class::isInstance)) {
            SettingsDocument superuser = observations.localConfig().section("postgresql.authentication.superuser");
            boolean lacksPassword = superuser.has("username")
                    && Stream.of("password", "password_file", "password_command")
                            .allMatch(setting ->
                                    superuser.text(setting).orElse("").isEmpty());
            evidence.add("postgresql.authentication.superuser %s in %s: PostgreSQL was not checked"
                    .formatted(
                            lacksPassword ? "has no password" : "is not set",
                            observations.clusterTarget().source("postgresql.authentication")));
            if (lacksPassword) {
                remedy = new RemedyStep(
                        "give the agents a superuser with a password",
                        observations.clusterTarget().program() + " convert run --only certificates --only roles");
            }
        }
        return DoctorFinding.ifAny(NOT_EXAMINED, evidence, List.of(remedy));
    }
}
