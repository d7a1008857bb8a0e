/** Failsafe mode: when a primary may run without the DCS, and when a standby must stay out of the leader race. */
@NullMarked
package io.regent.agent.decision.failsafe;

import org.jspecify.annotations.NullMarked;
