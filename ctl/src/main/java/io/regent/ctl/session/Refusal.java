package io.regent.ctl.session;

/** A command cannot go on. The message says why, in the words of the operator; the program ends with 1. */
public final class Refusal extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public Refusal(String message) {
        super(message);
    }

    /**
     * An error that {@code patronictl} has, too.
     *
     * @param patronictlSentence the first line, exactly as {@code patronictl} prints it, because scripts match it
     * @param explanation the cause and what to do, printed below it
     */
    public Refusal(String patronictlSentence, String explanation) {
        this(patronictlSentence + "\n" + explanation);
    }

    /** The same reason, where something below has found it. */
    public Refusal(RuntimeException reason) {
        super(reason.getMessage(), reason);
    }
}
