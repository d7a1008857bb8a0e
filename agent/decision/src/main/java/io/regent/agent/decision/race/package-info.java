/** The leader race: whether this member may acquire the vacant leader lease. */
@NullMarked
package io.regent.agent.decision.race;

import org.jspecify.annotations.NullMarked;
