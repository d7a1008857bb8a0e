package io.regent.agent.simulation.mutant;

/**
 * A change of the production code.
 *
 * @param file its source, from the folder of all modules of the agent on
 * @param original a stretch of text that is there exactly once
 */
public record Patch(String file, String original, String replacement) {

    private static final String DAEMON = "daemon/src/main/java/io/regent/agent/";
    private static final String DECISION = "decision/src/main/java/io/regent/agent/";

    boolean isOfDecision() {
        return file.startsWith(DECISION);
    }

    /** In what performs: execution, observation, fence and what belongs to them. */
    static Patch daemon(String file, String original, String replacement) {
        return new Patch(DAEMON + file + ".java", original, replacement);
    }

    /** In the cycle, and in the decision. */
    static Patch decision(String file, String original, String replacement) {
        return new Patch(DECISION + file + ".java", original, replacement);
    }
}
