package io.regent.cluster.doctor;

import io.regent.cluster.finding.Remedy;

/**
 * Something to do against a finding.
 *
 * @param where on which host, or in which file
 * @param change what to put there, or to run there; may have several lines
 */
public record RemedyStep(String where, String change) {

    public RemedyStep {
        change = change.stripTrailing();
    }

    /** The remedy that the other surfaces show. */
    public static RemedyStep of(Remedy remedy) {
        String words =
                Character.toLowerCase(remedy.words().charAt(0)) + remedy.words().substring(1);
        return remedy.command()
                .map(command -> new RemedyStep(words.replaceFirst(":$", ""), command))
                .orElseGet(() -> new RemedyStep("next", remedy.words()));
    }
}
