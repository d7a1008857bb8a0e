/** Rewinds a diverged data directory with {@code pg_rewind}, including the crash recovery that must precede it. */
@NullMarked
package io.regent.postgres.rewind;

import org.jspecify.annotations.NullMarked;
