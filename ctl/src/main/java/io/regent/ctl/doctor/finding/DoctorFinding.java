package io.regent.ctl.doctor.finding;

import io.regent.cluster.finding.Check;
import io.regent.cluster.finding.Severity;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All that the doctor has found of one kind.
 *
 * @param evidence what was seen, a fact each; never a secret
 * @param remedy what fixes it, in this order
 */
public record DoctorFinding(Check check, Severity severity, List<String> evidence, List<RemedyStep> remedy) {

    /** The worst first. */
    public static final Comparator<DoctorFinding> WORST_FIRST =
            Comparator.comparing(DoctorFinding::severity).thenComparing(DoctorFinding::check);

    public DoctorFinding {
        evidence = List.copyOf(evidence);
        remedy = List.copyOf(remedy);
    }

    /** With the usual severity of its kind. */
    public DoctorFinding(Check check, List<String> evidence, List<RemedyStep> remedy) {
        this(check, check.severity(), evidence, remedy);
    }

    public DoctorFinding(Check check, String evidence, RemedyStep... remedy) {
        this(check, List.of(evidence), List.of(remedy));
    }

    /** A finding, unless there is no evidence. */
    public static Optional<DoctorFinding> ifAny(Check check, List<String> evidence, List<RemedyStep> remedy) {
        return evidence.isEmpty() ? Optional.empty() : Optional.of(new DoctorFinding(check, evidence, remedy));
    }

    /** Together with another one of the same kind. */
    public DoctorFinding and(DoctorFinding other) {
        return new DoctorFinding(
                check,
                Collections.min(List.of(severity, other.severity)),
                Stream.concat(evidence.stream(), other.evidence.stream()).toList(),
                Stream.concat(remedy.stream(), other.remedy.stream()).distinct().toList());
    }
}
