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
        String text = remedy.words();
        // A name, such as PostgreSQL or WAL, keeps its capital.
        boolean startsWithName = text.matches("(?s)(\\w+[A-Z]|Regent|Patroni).*");
        String words = startsWithName ? text : Character.toLowerCase(text.charAt(0)) + text.substring(1);
        return remedy.command()
                .map(command -> new RemedyStep(words.replaceFirst(":$", ""), command))
                .orElseGet(() -> new RemedyStep("next", remedy.words()));
    }
}
