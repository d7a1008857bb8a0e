/** Switchover and voluntary failover: which member can succeed this leader, and how the lease is released to it. */
@NullMarked
package io.regent.agent.decision.takeover;

import org.jspecify.annotations.NullMarked;
