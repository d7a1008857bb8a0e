package io.regent;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Marks what only a suite or {@code ./test NAME} runs. The quick tests and {@code ./test core} skip it. */
public final class FullRun {

    private static final String PROPERTY = "regent.test.all";
    private static final String REASON = "runs in its suite";

    /** A test that is long, or that needs root or more tools than the demo. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target({ElementType.METHOD, ElementType.TYPE})
    @EnabledIfSystemProperty(named = PROPERTY, matches = "true", disabledReason = REASON)
    public @interface Only {}

    private FullRun() {}

    /** Skips a case of a matrix in a short run, unless it represents the matrix there. */
    public static void onlyUnless(boolean representative) {
        assumeTrue(representative || isOn(), REASON);
    }

    /** A number of rounds, seeds or members: the first for a short run, the second for a suite. */
    public static int count(int plain, int full) {
        return isOn() ? full : plain;
    }

    /** Whether this is a full run. */
    public static boolean isOn() {
        return Boolean.getBoolean(PROPERTY);
    }
}
