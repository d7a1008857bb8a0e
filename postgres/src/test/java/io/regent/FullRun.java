package io.regent;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Marks what {@code ./test all} runs and plain {@code ./test} skips. A single test gets it with {@code -Dregent.test.all=true}. */
public final class FullRun {

    private static final String PROPERTY = "regent.test.all";
    private static final String REASON = "runs in ./test all";

    /** A long test. Each of its acceptance rows needs another test without this mark. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target({ElementType.METHOD, ElementType.TYPE})
    @EnabledIfSystemProperty(named = PROPERTY, matches = "true", disabledReason = REASON)
    public @interface Only {}

    private FullRun() {}

    /** Skips a case of a matrix in plain {@code ./test}, unless it represents the matrix there. */
    public static void onlyUnless(boolean representative) {
        assumeTrue(representative || isOn(), REASON);
    }

    /** A number of rounds, seeds or members: the first for plain {@code ./test}, the second for {@code ./test all}. */
    public static int count(int plain, int full) {
        return isOn() ? full : plain;
    }

    /** Whether this is {@code ./test all}. */
    public static boolean isOn() {
        return Boolean.getBoolean(PROPERTY);
    }
}
