/** What is wrong with a cluster and what to do about it. {@code list}, {@code doctor}, the console and the metrics only render these findings. */
@NullMarked
package io.regent.cluster.finding;

import org.jspecify.annotations.NullMarked;
