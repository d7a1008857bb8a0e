/** {@code regent init} and {@code regent join}: check the host, show a {@link io.regent.agent.setup.Plan}, and apply all of it or nothing. */
@NullMarked
package io.regent.agent.setup;

import org.jspecify.annotations.NullMarked;
