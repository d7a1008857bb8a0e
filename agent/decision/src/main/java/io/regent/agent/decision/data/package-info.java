/** Decisions about the data directory: bootstrap, clone, rewind and reinitialize. */
@NullMarked
package io.regent.agent.decision.data;

import org.jspecify.annotations.NullMarked;
