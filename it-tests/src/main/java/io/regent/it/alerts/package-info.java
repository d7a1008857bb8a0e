/** The sample of alert rules on a real cluster, with a fault for each. */
@NullMarked
package io.regent.it.alerts;

import org.jspecify.annotations.NullMarked;
