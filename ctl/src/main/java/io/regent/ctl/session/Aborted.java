package io.regent.ctl.session;

/** A question got no valid answer; the program ends with 1. */
public final class Aborted extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public Aborted() {
        super("Aborted!");
    }
}
