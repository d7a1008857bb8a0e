/** The commands that Patroni brings beside {@code patronictl}, for the replica methods, callbacks and scripts that call them. */
@NullMarked
package io.regent.ctl.patroni;

import org.jspecify.annotations.NullMarked;
