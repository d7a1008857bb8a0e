package io.regent.dcs.kubernetes;

import io.regent.dcs.MemberName;
import io.regent.dcs.wire.Wire;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The lease as the annotations of the leader's object tell it. Each renewal changes it.
 *
 * @param annotations only those of the lease
 */
record LeaseRecord(Map<String, String> annotations) {

    static final LeaseRecord NONE = new LeaseRecord(Map.of());

    private static final String LEADER = "leader";
    private static final String ACQUIRED = "acquireTime";
    private static final String RENEWED = "renewTime";
    private static final String TTL = "ttl";
    private static final String TRANSITIONS = "transitions";
    private static final List<String> ALL = List.of(LEADER, ACQUIRED, RENEWED, TTL, TRANSITIONS);

    /** What lasts when nobody says how long. */
    private static final Duration USUAL = Duration.ofSeconds(30);

    /** The change that releases a lease; everything else of it stays. */
    static final Map<String, @Nullable String> NO_LEADER = Collections.singletonMap(LEADER, null);

    static LeaseRecord of(ApiObject object) {
        var annotations = new LinkedHashMap<String, String>();
        ALL.forEach(name -> object.annotation(name).ifPresent(text -> annotations.put(name, text)));
        return new LeaseRecord(annotations);
    }

    /** Who took it last and has not released it; whether it has ended since is not to be seen here. */
    Optional<MemberName> holder() {
        return text(LEADER).map(MemberName::new);
    }

    boolean names(MemberName member) {
        return holder().filter(member::equals).isPresent();
    }

    /** When it was renewed last, by the clock of whoever did that; a text that each renewal changes. */
    Optional<String> renewed() {
        return text(RENEWED);
    }

    /** Whether this is what is left of another record when its leader is taken away; of a deleted object nothing is. */
    boolean isRemainderOf(LeaseRecord before) {
        return annotations.isEmpty() || text(ACQUIRED).equals(before.text(ACQUIRED));
    }

    Duration ttl() {
        return text(TTL)
                .filter(digits -> digits.matches("[1-9][0-9]{0,8}"))
                .map(digits -> Duration.ofSeconds(Long.parseLong(digits)))
                .orElse(USUAL);
    }

    /** The same lease, taken or renewed by the member; whole seconds are all that can be said of the ttl. */
    LeaseRecord heldBy(MemberName member, Duration ttl, Instant now) {
        boolean stays = names(member);
        long seconds = ttl.plusNanos(999_999_999).toSeconds();
        String time = Wire.timestamp(now.atOffset(ZoneOffset.UTC));
        return new LeaseRecord(Map.of(
                LEADER,
                member.value(),
                ACQUIRED,
                text(ACQUIRED).filter(before -> stays).orElse(time),
                RENEWED,
                time,
                TTL,
                Long.toString(seconds),
                TRANSITIONS,
                transitions(stays)));
    }

    /** How often the lease went to another member, of which the first is none. */
    private String transitions(boolean stays) {
        return text(TRANSITIONS)
                .filter(digits -> digits.matches("[0-9]{1,18}"))
                .map(digits -> Long.toString(Long.parseLong(digits) + (stays ? 0 : 1)))
                .orElse("0");
    }

    private Optional<String> text(String name) {
        return Optional.ofNullable(annotations.get(name)).filter(text -> !text.isBlank());
    }
}
