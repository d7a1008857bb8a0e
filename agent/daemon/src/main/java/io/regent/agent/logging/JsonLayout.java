package io.regent.agent.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.LayoutBase;
import io.regent.settings.LogSettings;
import io.regent.transport.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;

/** One JSON object a line, with the fields and names of {@code log.format} and {@code log.static_fields}. */
final class JsonLayout extends LayoutBase<ILoggingEvent> {

    private static final String EXCEPTION = "exc_info";

    private final LogSettings settings;
    private final LogSettings.Json shape;

    JsonLayout(LogSettings settings, LogSettings.Json shape) {
        this.settings = settings;
        this.shape = shape;
    }

    @Override
    public String doLayout(ILoggingEvent written) {
        var event = new LogEvent(written);
        Map<String, Object> line = new LinkedHashMap<>();
        shape.keys().forEach((field, key) -> line.put(key, event.value(field, settings.dateFormat())));
        event.thrown(settings.showsStackTraces()).ifPresent(thrown -> line.put(EXCEPTION, thrown));
        line.putAll(shape.staticFields());
        return Json.compact(line) + "\n";
    }
}
