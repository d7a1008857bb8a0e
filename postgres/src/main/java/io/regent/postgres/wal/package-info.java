/** Value types for the WAL: LSNs, timelines, timeline histories and system identifiers. Depends on no other package of Regent. */
@NullMarked
package io.regent.postgres.wal;

import org.jspecify.annotations.NullMarked;
