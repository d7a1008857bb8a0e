/** Writes a first configuration for the operator: a sample, or one for a server that is running already. */
@NullMarked
package io.regent.agent.generation;

import org.jspecify.annotations.NullMarked;
