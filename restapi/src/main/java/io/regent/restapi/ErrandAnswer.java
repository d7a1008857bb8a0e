package io.regent.restapi;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** What came of an {@link Errand}. */
public sealed interface ErrandAnswer {

    /**
     * It has looked.
     *
     * @param report what the command prints with {@code -f json}
     */
    record Report(Map<String, Object> report) implements ErrandAnswer {

        public Report {
            report = Collections.unmodifiableMap(new LinkedHashMap<>(report));
        }
    }

    /** It was refused, or could not be done. */
    record Failed(String reason) implements ErrandAnswer {}
}
