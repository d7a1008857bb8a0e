/** Repeats the HA cycle: which DCS changes start one early, and how changed settings are applied between two. */
@NullMarked
package io.regent.agent.loop;

import org.jspecify.annotations.NullMarked;
