package io.regent.ctl.doctor.finding;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Something that is not well.
 *
 * @param evidence what was seen, a fact each; never a secret
 * @param remedy what mends it, in this order
 */
public record Finding(Check check, List<String> evidence, List<RemedyStep> remedy) {

    /** The worst first. */
    public static final Comparator<Finding> WORST_FIRST = Comparator.comparing(
                    (Finding finding) -> finding.check().severity())
            .thenComparing(Finding::check);

    public Finding {
        evidence = List.copyOf(evidence);
        remedy = List.copyOf(remedy);
    }

    public Finding(Check check, String evidence, RemedyStep... remedy) {
        this(check, List.of(evidence), List.of(remedy));
    }

    /** A finding, unless there is no evidence. */
    public static Optional<Finding> ifAny(Check check, List<String> evidence, List<RemedyStep> remedy) {
        return evidence.isEmpty() ? Optional.empty() : Optional.of(new Finding(check, evidence, remedy));
    }
}
