package io.regent.dcs.kubernetes;

import io.regent.transport.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Where the log of a leader ends that hands over, a field of the failover request. Members of Patroni do not know it: they replace the other
 * fields, and leave this one behind. So it names the renewal of the lease that was the last one before it, and is void after the next: whoever
 * renews the lease, or takes it, may accept writes.
 */
final class EndOfLogField {

    static final String FIELD = "end_of_log";

    private static final String RENEWED = "renewed";

    private EndOfLogField() {}

    /** The request as it is to be written while the lease is like this. */
    static String said(String request, LeaseRecord lease) {
        return changed(
                request,
                word -> lease.renewed().map(time -> {
                    word.put(RENEWED, time);
                    return word;
                }));
    }

    /** The request as it counts while the lease is like this. */
    static String heard(String request, LeaseRecord lease) {
        return changed(
                request,
                word -> Optional.ofNullable(word.remove(RENEWED))
                        .filter(time -> lease.renewed().filter(time::equals).isPresent())
                        .map(_ -> word));
    }

    private interface Change {

        /** Empty when the field is to go. */
        Optional<Map<String, Object>> of(Map<String, Object> word);
    }

    private static String changed(String request, Change change) {
        Map<String, Object> fields =
                new LinkedHashMap<>(Json.parseObject(request).orElse(Map.of()));
        if (!(fields.remove(FIELD) instanceof Map<?, ?> found)) {
            return request;
        }
        var word = new LinkedHashMap<String, Object>();
        found.forEach((name, value) -> word.put(String.valueOf(name), value));
        change.of(word).ifPresent(changed -> fields.put(FIELD, changed));
        return Json.compact(fields);
    }
}
