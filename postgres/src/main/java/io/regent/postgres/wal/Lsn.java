package io.regent.postgres.wal;

import java.util.regex.Pattern;

/**
 * A log sequence number: a byte position in the write-ahead log, written {@code 16/B374D848} (manual, "pg_lsn Type").
 *
 * @param position the position in bytes, an unsigned 64-bit number
 */
public record Lsn(long position) implements Comparable<Lsn> {

    /** {@code 0/0}, PostgreSQL's invalid LSN; stands for "unknown". */
    public static final Lsn NONE = new Lsn(0);

    private static final Pattern TEXT = Pattern.compile("([0-9A-Fa-f]{1,8})/([0-9A-Fa-f]{1,8})");

    /**
     * Reads the form {@code X/Y}.
     *
     * @throws IllegalArgumentException when the text is not two hexadecimal numbers of at most 32 bits each
     */
    public static Lsn parse(String text) {
        var matcher = TEXT.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not an LSN like 16/B374D848");
        }
        return new Lsn(Long.parseLong(matcher.group(1), 16) << 32 | Long.parseLong(matcher.group(2), 16));
    }

    /** The lag of this LSN behind the other, in bytes; zero if it is equal or ahead. */
    public long bytesBehind(Lsn other) {
        return compareTo(other) < 0 ? other.position - position : 0;
    }

    /** Whether this LSN is higher than the other. */
    public boolean isAfter(Lsn other) {
        return compareTo(other) > 0;
    }

    /** The higher of the two LSNs. */
    public Lsn max(Lsn other) {
        return isAfter(other) ? this : other;
    }

    @Override
    public int compareTo(Lsn other) {
        return Long.compareUnsigned(position, other.position);
    }

    @Override
    public String toString() {
        return "%X/%X".formatted(position >>> 32, position & 0xFFFF_FFFFL);
    }
}
