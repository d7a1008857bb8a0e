/** TLS of the agent's PostgreSQL sessions, by the rules of libpq. */
@NullMarked
package io.regent.transport.libpq;

import org.jspecify.annotations.NullMarked;
