/** The engine of long operations: it admits orders, keeps the journal, and runs the steps. An agent hosts it, or {@code regentctl}. */
@NullMarked
package io.regent.operation;

import org.jspecify.annotations.NullMarked;
