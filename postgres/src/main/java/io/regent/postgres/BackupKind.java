package io.regent.postgres;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** How much a backup holds; the first holds most. */
public enum BackupKind {
    FULL,
    /** What has changed since the last full one. */
    DIFF,
    /** What has changed since the last one. */
    INCR;

    /** As it is written. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The kind that is written so. */
    public static Optional<BackupKind> of(String word) {
        return Stream.of(values()).filter(kind -> kind.word().equals(word)).findFirst();
    }
}
