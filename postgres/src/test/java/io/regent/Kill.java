package io.regent;

import java.io.IOException;

/** Sends signals with the shell's own {@code kill}, because a minimal Debian has no {@code /bin/kill}. */
public final class Kill {

    private Kill() {}

    /**
     * Sends the signal, such as {@code STOP}.
     *
     * @return false if the process is gone
     */
    public static boolean send(String signal, long pid) {
        try {
            return new ProcessBuilder("sh", "-c", "kill -s %s %d".formatted(signal, pid))
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("cannot send SIG%s to %d".formatted(signal, pid), e);
        }
    }
}
