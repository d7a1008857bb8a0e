package io.regent.ctl.doctor;

import io.regent.settings.Maps;
import java.util.List;
import java.util.Map;

/**
 * A setting to be put into a file or into the DCS.
 *
 * @param path {@code restapi.certfile}
 * @param value a text, number, boolean, list or map
 */
record SuggestedSetting(String path, Object value) {

    /** Several settings as one document. */
    static Map<String, Object> document(List<SuggestedSetting> settings) {
        Map<String, Object> document = Map.of();
        for (SuggestedSetting setting : settings) {
            document = Maps.with(document, List.of(setting.path.split("\\.")), setting.value);
        }
        return document;
    }

    /** The same setting of another section. */
    SuggestedSetting below(String section) {
        return new SuggestedSetting(section + "." + path, value);
    }
}
