/** Tortures clusters of real processes on hosts made of namespaces, and compares what clients were told with what is there. */
@NullMarked
package io.regent.it.torture;

import org.jspecify.annotations.NullMarked;
