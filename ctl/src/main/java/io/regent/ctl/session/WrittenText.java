package io.regent.ctl.session;

import io.regent.postgres.os.Privileges;
import io.regent.settings.values.EncodedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Text that the operator has written with a program of their own. */
public final class WrittenText {

    private WrittenText() {}

    /**
     * What a file says.
     *
     * @throws Refusal when a letter of it would be lost
     * @throws IOException when the file cannot be read
     */
    public static String in(Path file) throws IOException {
        return of(Privileges.asRoot(() -> Files.readAllBytes(file)), file.toString());
    }

    /**
     * What the bytes say.
     *
     * @param origin of them, for the operator
     * @throws Refusal when a letter would be lost
     */
    static String of(byte[] bytes, String origin) {
        try {
            return EncodedText.decode(bytes);
        } catch (EncodedText.Unreadable e) {
            throw new Refusal(origin + ": " + e.getMessage());
        }
    }
}
