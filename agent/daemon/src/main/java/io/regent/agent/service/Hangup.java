package io.regent.agent.service;

import com.sun.jna.LastErrorException;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import org.jspecify.annotations.Nullable;

/**
 * SIGHUP, by which an operator asks for the configuration to be read again. It may come as soon as the process is there, and is kept for whoever
 * will listen.
 *
 * <p>Java alone would end by it in its first moments, so that the launcher starts it with the signal ignored. Java keeps to that even when a
 * handler is set, and every process that it starts would inherit it.
 */
public final class Hangup {

    private static final int SIGHUP = 1;
    private static final int SIGTERM = 15;
    /** More than a {@code struct sigaction} has on any Linux. */
    private static final int ROOM = 512;

    private @Nullable Runnable listener;
    private boolean missed;

    static {
        Native.register("c");
    }

    private Hangup() {}

    /** Takes the signal over from now on. Must come before the configuration is read, and before another process is started. */
    public static Hangup heard() {
        var hangup = new Hangup();
        Signals.on("HUP", hangup::come);
        // Both lead into the same function of the JVM, which looks for the handler by the number. Nothing happens
        // between "ignored" and "handled".
        var action = new Memory(ROOM);
        sigaction(SIGTERM, Pointer.NULL, action);
        sigaction(SIGHUP, action, Pointer.NULL);
        return hangup;
    }

    /** What the signal does from now on; at once if it has come already. */
    public void on(Runnable reaction) {
        if (isMissedBy(reaction)) {
            reaction.run();
        }
    }

    /** As if the signal had come. */
    public void come() {
        Runnable present = listenerOrMissed();
        if (present != null) {
            present.run();
        }
    }

    private synchronized boolean isMissedBy(Runnable reaction) {
        listener = reaction;
        boolean before = missed;
        missed = false;
        return before;
    }

    private synchronized @Nullable Runnable listenerOrMissed() {
        missed = listener == null;
        return listener;
    }

    private static native int sigaction(int signal, @Nullable Pointer action, @Nullable Pointer before)
            throws LastErrorException;
}
