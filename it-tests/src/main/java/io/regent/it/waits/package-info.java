/** What clients are told whose commits wait for a synchronous standby: {@code ./test waits}. */
@NullMarked
package io.regent.it.waits;

import org.jspecify.annotations.NullMarked;
