/** The commands that Patroni brings beside {@code patronictl}, against services on this host that stand in for the real ones. */
@NullMarked
package io.regent.ctl.patroni;

import org.jspecify.annotations.NullMarked;
