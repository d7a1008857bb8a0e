/** {@code ./test life}: the manual's tasks in random order, on systemd hosts with the real package. */
@NullMarked
package io.regent.it.life;

import org.jspecify.annotations.NullMarked;
