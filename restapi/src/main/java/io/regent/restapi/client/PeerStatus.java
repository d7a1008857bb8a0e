package io.regent.restapi.client;

import io.regent.dcs.Tags;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.SystemIdentifier;
import io.regent.postgres.wal.Timeline;
import io.regent.transport.json.Json;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a member says of itself when it is asked for its status. */
public sealed interface PeerStatus {

    /**
     * It answered, and its server told where it is. Fields of the wrong type count as absent.
     *
     * @param document the answer, as sent
     */
    record Told(Map<String, Object> document) implements PeerStatus {

        /** Where a server that is not in recovery writes; absent on a standby. */
        private static final String WRITTEN = "location";

        public Told {
            document = Collections.unmodifiableMap(new LinkedHashMap<>(document));
        }

        /** The furthest of what was written, received and replayed; {@link Lsn#NONE} when nothing is known. */
        public Lsn furthest() {
            return Stream.of(WRITTEN, "received_location", "replayed_location")
                    .flatMap(field -> position(field).stream())
                    .reduce(Lsn.NONE, Lsn::max);
        }

        /** How far a standby has replayed. */
        public Optional<Lsn> replayed() {
            return position("replayed_location");
        }

        /** Whether the server is not in recovery. */
        public boolean isPrimary() {
            return position(WRITTEN).isPresent();
        }

        public Optional<Timeline> timeline() {
            return number(document.get("timeline"))
                    .filter(timeline -> timeline > 0 && timeline <= Integer.MAX_VALUE)
                    .map(timeline -> new Timeline(timeline.intValue()));
        }

        public Optional<SystemIdentifier> system() {
            return document.get("database_system_identifier") instanceof String digits
                    ? SystemIdentifier.of(digits)
                    : Optional.empty();
        }

        public Tags tags() {
            return document.get("tags") instanceof Map<?, ?> map ? new Tags(named(map)) : Tags.NONE;
        }

        /** Whether the member needs a watchdog and has none that works, so that it must not lead. */
        public boolean watchdogFailed() {
            return Boolean.TRUE.equals(document.get("watchdog_failed"));
        }

        /** Whether the member's link to the DCS has not failed lately; Patroni does not say. */
        public boolean dcsStable() {
            return Boolean.TRUE.equals(document.get("dcs_stable"));
        }

        private Optional<Lsn> position(String field) {
            return positions(document)
                    .flatMap(positions -> number(positions.get(field)))
                    .filter(position -> position != 0)
                    .map(Lsn::new);
        }
    }

    /**
     * It did not answer in time, or its server told no position.
     *
     * @param agentAnswered whether only the position is missing
     */
    record Silent(String cause, boolean agentAnswered) implements PeerStatus {

        /** No answer of an agent. */
        public Silent(String cause) {
            this(cause, false);
        }
    }

    /** Reads an answer; its HTTP status does not count, the positions in it do. */
    static PeerStatus of(RestAnswer answer) {
        return switch (answer) {
            case RestAnswer.Unreachable(String cause) -> new Silent(cause);
            case RestAnswer.Unanswered(String cause) -> new Silent(cause);
            case RestAnswer.Replied(int _, String body, var _) ->
                Json.parseObject(body)
                        .map(document -> positions(document).isPresent()
                                ? (PeerStatus) new Told(document)
                                : new Silent(withoutServer(document), true))
                        .orElseGet(() -> new Silent("its response is not a JSON object"));
        };
    }

    /** A member of ours knows what is wrong, such as a full disk. */
    private static String withoutServer(Map<String, Object> document) {
        String silence = "its PostgreSQL server is down or not responding";
        return document.get("problem") instanceof String problem ? silence + ": " + problem : silence;
    }

    /** {@code wal} is the word of members that came before {@code xlog} was settled. */
    private static Optional<Map<?, ?>> positions(Map<String, Object> document) {
        Object positions = document.getOrDefault("xlog", document.get("wal"));
        return positions instanceof Map<?, ?> map ? Optional.of(map) : Optional.empty();
    }

    private static Optional<Long> number(@Nullable Object value) {
        return value instanceof Number number ? Optional.of(number.longValue()) : Optional.empty();
    }

    private static Map<String, Object> named(Map<?, ?> map) {
        var named = new LinkedHashMap<String, Object>();
        map.forEach((key, value) -> named.put(String.valueOf(key), value));
        return named;
    }
}
