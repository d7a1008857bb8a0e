/** Detects whether the local WAL has diverged from that of another server. */
@NullMarked
package io.regent.postgres.divergence;

import org.jspecify.annotations.NullMarked;
