/** How failures are worded for operators. Every module may use it. */
@NullMarked
package io.regent.postgres.error;

import org.jspecify.annotations.NullMarked;
