/** Clients that reach the cluster through real PgBouncers, and switchovers that they must not notice. */
@NullMarked
package io.regent.it.pooler;

import org.jspecify.annotations.NullMarked;
