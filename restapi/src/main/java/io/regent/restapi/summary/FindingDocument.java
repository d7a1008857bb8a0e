package io.regent.restapi.summary;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.regent.cluster.finding.Check;
import io.regent.cluster.finding.Finding;
import io.regent.cluster.finding.Severity;
import io.regent.dcs.MemberName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The JSON form of a {@link Finding}, for the console and {@code regentctl clusters}.
 *
 * @param text the cause
 * @param next the remedy, which {@code command} carries out
 * @param includes the IDs of the findings that follow from this one, and are among its details
 */
public record FindingDocument(
        Severity severity,
        String text,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> details,
        Optional<Instant> since,
        String next,
        Optional<String> command,
        String id,
        Optional<String> subject,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> includes) {

    public static FindingDocument of(Finding finding) {
        return new FindingDocument(
                finding.severity(),
                finding.cause(),
                finding.details(),
                finding.since(),
                finding.remedy().text(),
                finding.remedy().command(),
                finding.check().id(),
                finding.subject().map(MemberName::value),
                finding.includes().stream().map(Check::id).toList());
    }
}
