/** Users of the operating system, and how a program that root has started works as one of them. */
@NullMarked
package io.regent.postgres.os;

import org.jspecify.annotations.NullMarked;
