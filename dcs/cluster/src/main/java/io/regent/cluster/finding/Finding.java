package io.regent.cluster.finding;

import io.regent.dcs.MemberName;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Something that is wrong with a cluster.
 *
 * @param check the kind of finding, which has its ID
 * @param subject the member concerned; empty for the whole cluster
 * @param cause one or more sentences, which name the subject
 * @param details further lines, such as a reason for each member
 * @param since when it began, where that is known
 * @param facts the facts that an operator accepts by acknowledging the finding; empty to use the lines of its text; see
 *     {@link #acknowledgeableFacts}
 * @param includes the kinds of the findings that {@link LostHosts} has merged into this one
 */
public record Finding(
        Check check,
        Severity severity,
        Optional<MemberName> subject,
        String cause,
        List<String> details,
        Remedy remedy,
        Optional<Instant> since,
        Map<String, Long> facts,
        List<Check> includes) {

    public Finding {
        includes = List.copyOf(includes);
        details = List.copyOf(details);
        facts = Map.copyOf(facts);
    }

    /** Creates a finding with the default severity of its check. */
    public Finding(Check check, String cause, Remedy remedy) {
        this(
                check,
                check.severity(),
                Optional.empty(),
                cause,
                List.of(),
                remedy,
                Optional.empty(),
                Map.of(),
                List.of());
    }

    Finding about(MemberName member) {
        return new Finding(check, severity, Optional.of(member), cause, details, remedy, since, facts, includes);
    }

    Finding with(List<String> lines) {
        return new Finding(check, severity, subject, cause, lines, remedy, since, facts, includes);
    }

    Finding since(Instant time) {
        return new Finding(check, severity, subject, cause, details, remedy, Optional.of(time), facts, includes);
    }

    /**
     * A copy with explicit facts for acknowledgements. A finding needs them if its text can change although the problem
     * gets no worse, as with a measured value: each change of the text would otherwise end the acknowledgement.
     */
    Finding withFacts(Map<String, Long> sizes) {
        return new Finding(check, severity, subject, cause, details, remedy, since, sizes, includes);
    }

    /** A copy that has the texts of these findings as details. */
    Finding including(List<Finding> consequences) {
        List<String> lines = Stream.concat(
                        details.stream(), consequences.stream().flatMap(Finding::lines))
                .toList();
        List<Check> checks = consequences.stream().map(Finding::check).toList();
        return new Finding(check, severity, subject, cause, lines, remedy, since, facts, checks);
    }

    private Stream<String> lines() {
        return Stream.concat(Stream.of(cause), details.stream());
    }

    Finding acknowledged(String label) {
        return new Finding(check, Severity.NOTICE, subject, label + cause, details, remedy, since, facts, includes);
    }

    /**
     * The facts that an operator accepts by acknowledging this finding. Each has a size that grows as the problem gets
     * worse, or 0. The acknowledgement stores them by name, so a changed name brings the warning back. By default each
     * line of the finding's text is a fact.
     */
    public Map<String, Long> acknowledgeableFacts() {
        return facts.isEmpty() ? factsWithoutSize(lines()) : facts;
    }

    /** Gives each fact the size 0, so that an acknowledgement applies for as long as the fact stays the same. */
    public static Map<String, Long> factsWithoutSize(Stream<String> facts) {
        return facts.distinct().collect(Collectors.toMap(fact -> fact, _ -> 0L));
    }

    /** A copy with another severity. */
    public Finding withSeverity(Severity other) {
        return new Finding(check, other, subject, cause, details, remedy, since, facts, includes);
    }

    /** A copy with another severity if the condition holds; otherwise this finding. */
    Finding withSeverityIf(boolean condition, Severity other) {
        return condition ? withSeverity(other) : this;
    }

    /** Whether it is worse than a notice. */
    public boolean isProblem() {
        return severity != Severity.NOTICE;
    }
}
