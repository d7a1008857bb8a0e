package io.regent.transport.tls;

/** A certificate, a key, an authority or a list of ciphers that cannot be used. The message is written for the operator. */
public final class InvalidTls extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String setting;
    private final String problem;

    /**
     * One fault.
     *
     * @param setting that names what cannot be used
     * @param problem the value, and why it cannot be used; never a password
     */
    public InvalidTls(String setting, String problem) {
        super(setting + ": " + problem);
        this.setting = setting;
        this.problem = problem;
    }

    /** Such as {@code restapi.keyfile}. */
    public String setting() {
        return setting;
    }

    /** What is wrong, without the setting. */
    public String problem() {
        return problem;
    }
}
