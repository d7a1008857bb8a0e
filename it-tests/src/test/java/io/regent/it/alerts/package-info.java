/** The sample alert rules, against real clusters. */
@NullMarked
package io.regent.it.alerts;

import org.jspecify.annotations.NullMarked;
