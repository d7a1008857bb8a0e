/** Rolling restarts and updates on real servers. */
@NullMarked
package io.regent.it.rollout;

import org.jspecify.annotations.NullMarked;
