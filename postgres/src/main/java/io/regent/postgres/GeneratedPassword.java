package io.regent.postgres;

import java.security.SecureRandom;
import java.util.HexFormat;

/** Passwords that Regent generates. By their format, {@code regentctl rotate-password} recognizes that they were not chosen by an operator. */
public final class GeneratedPassword {

    /** A generated password is this many bytes, in hexadecimal. */
    public static final int BYTES = 24;

    private static final String PREFIX = "regent-";
    private static final String RANDOM_PART = "[0-9a-f]{%d}".formatted(2 * BYTES);

    private GeneratedPassword() {}

    /** Generates a password for a new cluster. */
    public static String forNewCluster() {
        byte[] random = new byte[BYTES];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    /**
     * Generates a password for a rotation. The prefix distinguishes it from an operator's {@code next_password}, which may come from
     * {@code openssl rand -hex}.
     */
    public static String forRotation() {
        return PREFIX + forNewCluster();
    }

    public static boolean isForRotation(String password) {
        return password.matches(PREFIX + RANDOM_PART);
    }

    public static boolean isGenerated(String password) {
        return password.matches(RANDOM_PART) || isForRotation(password);
    }
}
