/** The doctor's report, which {@code regentctl doctor} and the console share. */
@NullMarked
package io.regent.cluster.doctor;

import org.jspecify.annotations.NullMarked;
