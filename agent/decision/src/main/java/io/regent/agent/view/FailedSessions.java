package io.regent.agent.view;

import java.time.Duration;

/**
 * A series of new sessions that have all failed, on a server that is not merely slow.
 *
 * @param forkFailed whether the postmaster could start no process for the latest
 * @param rejected whether the latest failed at once, and did not time out
 * @param reason the error of the latest
 * @param lasting from the beginning of the first to the end of the latest
 */
public record FailedSessions(boolean forkFailed, boolean rejected, String reason, Duration lasting) {}
