/** Where the TLS of the agent's own sessions plugs into the driver. */
@NullMarked
package io.regent.postgres.tls;

import org.jspecify.annotations.NullMarked;
