/** Fencing: the fence timer and the supervisor stop PostgreSQL before a leader lease expires without renewal. */
@NullMarked
package io.regent.agent.fence;

import org.jspecify.annotations.NullMarked;
