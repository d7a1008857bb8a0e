package io.regent;

/** The seed of a randomized test. It is fixed, so that a verdict depends on the code only; {@code ./test explore} gives a fresh one. */
public final class Seeds {

    private Seeds() {}

    /** 1, or the value of {@code -Dregent.test.seed}. */
    public static long current() {
        return Long.getLong("regent.test.seed", 1);
    }
}
