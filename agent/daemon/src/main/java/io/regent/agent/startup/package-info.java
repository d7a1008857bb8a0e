/** What is checked and prepared before the first HA cycle. */
@NullMarked
package io.regent.agent.startup;

import org.jspecify.annotations.NullMarked;
