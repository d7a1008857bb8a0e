/** Roll-outs on real servers: {@code ./test rollouts}. */
@NullMarked
package io.regent.it.rollout;

import org.jspecify.annotations.NullMarked;
