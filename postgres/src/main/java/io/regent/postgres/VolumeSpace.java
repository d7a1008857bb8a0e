package io.regent.postgres;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The space on a file system that PostgreSQL writes to.
 *
 * @param volume {@link #DATA}, {@link #WAL}, or {@code tablespace} and its OID; several may be on one file system
 * @param freeBytes what PostgreSQL's user may use, which excludes the blocks reserved for root
 * @param fullIn at the rate of the last minutes; empty while free space does not shrink
 */
public record VolumeSpace(String volume, long freeBytes, long sizeBytes, Optional<Duration> fullIn) {

    public static final String DATA = "data";
    public static final String WAL = "wal";

    /** File systems refuse to extend a file some blocks before the count reaches zero. */
    private static final long FULL_BELOW = 1 << 20;

    /** One measurement, without a trend. */
    public VolumeSpace(String volume, long freeBytes, long sizeBytes) {
        this(volume, freeBytes, sizeBytes, Optional.empty());
    }

    /** Whether writes that need space fail. */
    public boolean isFull() {
        return freeBytes < FULL_BELOW;
    }

    /** As JSON has it, below the volume's name. */
    public Map<String, Object> fields() {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("free_bytes", freeBytes);
        fields.put("size_bytes", sizeBytes);
        fullIn.ifPresent(time -> fields.put("full_in_seconds", time.toSeconds()));
        return fields;
    }
}
