/** Assesses one reading of a cluster: who can be promoted, and which losses it survives. */
@NullMarked
package io.regent.cluster;

import org.jspecify.annotations.NullMarked;
