package io.regent.settings.secret;

import io.regent.settings.values.EncodedText;

/** Where a secret is that does not stand in the configuration itself. */
public sealed interface SecretSource permits StoredSecret, PrintedSecret {

    /** More than any password, token or passphrase has. */
    int LARGEST = 64 * 1024;

    /**
     * The secret as it is at this moment: one line, without its end. Blocks for the disk or the command.
     *
     * @throws UnreadableSecret when there is none
     */
    String read() throws UnreadableSecret;

    /** What editors and {@code echo} put around a secret is no part of it: a byte-order mark, and the ends of lines behind it. */
    static String line(byte[] bytes) throws UnreadableSecret {
        if (bytes.length > LARGEST) {
            throw new UnreadableSecret("exceeds the limit of %d bytes for a secret".formatted(LARGEST));
        }
        String text;
        try {
            text = EncodedText.decode(bytes).replaceFirst("[\r\n]+$", "");
        } catch (EncodedText.Unreadable e) {
            throw new UnreadableSecret("is not valid text: " + e.getMessage());
        }
        if (text.isBlank()) {
            throw new UnreadableSecret("is empty");
        }
        if (text.indexOf('\n') >= 0 || text.indexOf('\r') >= 0) {
            throw new UnreadableSecret("has several lines; a secret must be one line");
        }
        return text;
    }
}
