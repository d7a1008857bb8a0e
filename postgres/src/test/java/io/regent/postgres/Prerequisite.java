package io.regent.postgres;

/** What a test needs from the machine. If it is missing the test fails, because a skipped test would let its suite pass. */
public final class Prerequisite {

    private Prerequisite() {}

    /**
     * Fails the test unless the prerequisite is present.
     *
     * @param what such as {@code pgBackRest}
     * @param howToGet such as {@code apt install pgbackrest}
     */
    public static void require(boolean present, String what, String howToGet) {
        if (!present) {
            throw new AssertionError("This test needs %s. To get it: %s".formatted(what, howToGet));
        }
    }
}
