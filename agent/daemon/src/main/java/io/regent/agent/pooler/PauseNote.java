package io.regent.agent.pooler;

import io.regent.dcs.HostPort;
import io.regent.settings.values.ListenAddress;
import io.regent.transport.json.Json;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * What every member can read in the store while poolers hold their clients back, so that whoever is left lets them go on.
 *
 * @param poolers where their consoles are, each with the number of its processes
 * @param atMost for how long, from when a member has first seen the note: clocks of machines differ
 */
record PauseNote(Map<HostPort, Integer> poolers, Duration atMost) {

    static final PauseNote NONE = new PauseNote(Map.of(), Duration.ZERO);

    PauseNote {
        poolers = Collections.unmodifiableMap(new LinkedHashMap<>(poolers));
    }

    /** Reads the text of the key; {@link #NONE} when it is no note. */
    static PauseNote read(String text) {
        Map<String, ?> object = Json.parseObject(text).orElse(Map.of());
        if (!(object.get("paused") instanceof List<?> paused && object.get("seconds") instanceof Number seconds)) {
            return NONE;
        }
        Map<?, ?> processes = object.get("processes") instanceof Map<?, ?> counts ? counts : Map.of();
        var poolers = new LinkedHashMap<HostPort, Integer>();
        for (Object pooler : paused) {
            int count = processes.get(String.valueOf(pooler)) instanceof Number number ? number.intValue() : 1;
            ListenAddress.parseOne(String.valueOf(pooler), OptionalInt.empty())
                    .ifPresent(console -> poolers.put(console, count));
        }
        return new PauseNote(poolers, Duration.ofSeconds(seconds.longValue()));
    }

    /** The text of the key. */
    String text() {
        var object = new LinkedHashMap<String, Object>();
        object.put("paused", poolers.keySet().stream().map(HostPort::toString).toList());
        object.put("seconds", atMost.toSeconds());
        var processes = new LinkedHashMap<String, Object>();
        poolers.forEach((pooler, count) -> processes.put(pooler.toString(), count));
        if (poolers.values().stream().anyMatch(count -> count > 1)) {
            object.put("processes", processes);
        }
        return Json.compact(object);
    }
}
