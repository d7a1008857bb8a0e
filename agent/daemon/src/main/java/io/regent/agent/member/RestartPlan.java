package io.regent.agent.member;

import io.regent.restapi.ScheduledRestart;
import io.regent.restapi.status.PublishedValues;
import io.regent.transport.json.JsonBinding;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.Optional;

/**
 * A restart that waits for its time, for one server process and no other.
 *
 * @param postmasterStart of the server that is to be restarted; empty when it was not known
 */
public record RestartPlan(ScheduledRestart restart, Optional<OffsetDateTime> postmasterStart) {

    /** As the member's record shows it. */
    Map<String, Object> record() {
        return JsonBinding.plain(PublishedValues.schedule(restart, postmasterStart));
    }
}
