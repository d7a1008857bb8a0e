package io.regent.dcs.wire;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import java.math.BigInteger;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A whole number that is not negative. It is also read from decimal digits in a text, as older members and Kubernetes annotations have it. */
record Unsigned(@JsonValue long value) {

    static Unsigned of(Lsn lsn) {
        return new Unsigned(lsn.position());
    }

    static Optional<Unsigned> read(@Nullable Object json) {
        if (json instanceof Integer || json instanceof Long) {
            return Optional.of(((Number) json).longValue())
                    .filter(number -> number >= 0)
                    .map(Unsigned::new);
        }
        return json instanceof String digits && digits.matches("[0-9]{1,19}")
                ? Optional.of(new BigInteger(digits))
                        .filter(number -> number.bitLength() < Long.SIZE)
                        .map(number -> new Unsigned(number.longValue()))
                : Optional.empty();
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Unsigned bind(Object json) {
        return read(json).orElseThrow();
    }

    Lsn lsn() {
        return new Lsn(value);
    }

    Optional<Integer> asInt() {
        return value <= Integer.MAX_VALUE ? Optional.of((int) value) : Optional.empty();
    }

    Optional<Timeline> timeline() {
        return asInt().filter(number -> number > 0).map(Timeline::new);
    }
}
