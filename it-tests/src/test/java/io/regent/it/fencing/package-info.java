/** What ends a real server that could write without the leader lease. */
@NullMarked
package io.regent.it.fencing;

import org.jspecify.annotations.NullMarked;
