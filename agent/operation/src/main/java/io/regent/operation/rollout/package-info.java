/** The rolling restart, as a pure function. */
@NullMarked
package io.regent.operation.rollout;

import org.jspecify.annotations.NullMarked;
