package io.regent.ctl.doctor;

import io.regent.cluster.finding.Check;
import io.regent.ctl.doctor.finding.DoctorFinding;
import io.regent.ctl.doctor.observation.Observations;
import java.util.EnumMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The findings that every surface reports, and those of the rules that need the configuration, the host or SQL. */
public final class Diagnosis {

    private static final List<Function<Observations, Optional<DoctorFinding>>> RULES = Stream.of(
                    Visibility.RULES,
                    StoreRules.RULES,
                    RestApiRules.RULES,
                    CertificateRules.RULES,
                    FailoverRules.RULES,
                    SurvivalRules.RULES,
                    LeaseRules.RULES,
                    RewindRules.RULES,
                    ServerRules.RULES,
                    ParameterRules.RULES,
                    DiskRules.RULES,
                    BackupRules.RULES,
                    LoginRules.RULES,
                    HostRules.RULES,
                    PasswordRules.RULES,
                    WatchdogRules.RULES)
            .flatMap(List::stream)
            .toList();

    private Diagnosis() {}

    /** What is wrong, one entry for each kind. */
    public static List<DoctorFinding> of(Observations seen) {
        var byKind = new EnumMap<Check, DoctorFinding>(Check.class);
        Stream.concat(new SharedFindings(seen).all(), RULES.stream().flatMap(rule -> rule.apply(seen).stream()))
                .forEach(finding -> byKind.merge(finding.check(), finding, DoctorFinding::and));
        return List.copyOf(byKind.values());
    }
}
