/** Real clusters that replicate: synchronous standbys, slots, clones, rewinds, standby clusters and changes of the primary. */
@NullMarked
package io.regent.it.replication;

import org.jspecify.annotations.NullMarked;
