/** What all operations are made of: orders, facts, moves, and the rule of exclusion. No I/O. */
@NullMarked
package io.regent.operation.model;

import org.jspecify.annotations.NullMarked;
