/** The HA cycle (observe, decide, perform), its I/O interfaces, and the state of lease, failsafe mode and watchdog. */
@NullMarked
package io.regent.agent.cycle;

import org.jspecify.annotations.NullMarked;
