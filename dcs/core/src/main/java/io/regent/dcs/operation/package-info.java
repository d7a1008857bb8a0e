/** The journal of long operations, as the DCS keys {@code restore} and {@code rollout} hold it. */
@NullMarked
package io.regent.dcs.operation;

import org.jspecify.annotations.NullMarked;
