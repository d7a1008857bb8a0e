/** The hardware watchdog, the last layer of fencing: resets the host if the leader lease is not renewed in time. */
@NullMarked
package io.regent.watchdog;

import org.jspecify.annotations.NullMarked;
