package io.regent.ctl.session;

import io.regent.postgres.os.Privileges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Who runs this program, for others who read what was done. */
public final class Operator {

    private static final Path HOST = Path.of("/proc/sys/kernel/hostname");

    private Operator() {}

    /** Like {@code alice@db1}; who has become another user is named as before. */
    public static String name() {
        return user() + "@" + host();
    }

    static String user() {
        return Optional.ofNullable(System.getenv("SUDO_USER"))
                .filter(user -> !user.isBlank())
                .orElseGet(Privileges::callerName);
    }

    /** The name that the system gives itself; no name server is asked. */
    static String host() {
        try {
            return Files.readString(HOST).strip();
        } catch (IOException e) {
            return "unknown";
        }
    }
}
