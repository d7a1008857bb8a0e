package io.regent.restapi.server;

import org.xnio.Xnio;

/**
 * XNIO without its management beans. It has no switch for them, and to show them it starts all of Java's management: a tenth of an agent's
 * start, and some hundred classes for ever. But it does without when there is no server for them at the moment when it first asks.
 */
final class UnmanagedXnio {

    private static final String BUILDER = "javax.management.builder.initial";

    private static final Xnio PROVIDER = load();

    private UnmanagedXnio() {}

    static Xnio provider() {
        return PROVIDER;
    }

    /** Whoever has started the management before, as an operator's options do, or asks for it later, has it as ever. */
    private static Xnio load() {
        if (System.getProperty(BUILDER) != null) {
            return Xnio.getInstance();
        }
        System.setProperty(BUILDER, Void.class.getName());
        try {
            return Xnio.getInstance();
        } finally {
            System.clearProperty(BUILDER);
        }
    }
}
