package io.regent.dcs;

import java.util.Optional;

/** What this program calls itself. */
public final class RegentVersion {

    /**
     * The version of Patroni whose behaviour this agent has. Other members read it from our record and decide by it what they
     * may expect of us.
     */
    public static final String COMPATIBLE = "4.1.0";

    private RegentVersion() {}

    /**
     * The version of this build, such as {@code 0.3.0+20261231120000.g1a2b3c4d}. The distribution's {@code assemble} writes it into
     * this jar's manifest. Compare it only for equality.
     */
    public static String own() {
        return Optional.ofNullable(RegentVersion.class.getPackage().getImplementationVersion())
                .orElse("development");
    }
}
