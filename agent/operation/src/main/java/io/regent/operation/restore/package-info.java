/** Point-in-time recovery of a cluster, as a pure function. */
@NullMarked
package io.regent.operation.restore;

import org.jspecify.annotations.NullMarked;
