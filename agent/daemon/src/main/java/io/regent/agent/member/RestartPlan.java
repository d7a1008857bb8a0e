package io.regent.agent.member;

import io.regent.restapi.ScheduledRestart;
import java.time.OffsetDateTime;
import java.util.Optional;

/**
 * A restart that waits for its time, for one server process and no other.
 *
 * @param postmasterStart of the server that is to be restarted; empty when it was not known
 */
public record RestartPlan(ScheduledRestart restart, Optional<OffsetDateTime> postmasterStart) {}
