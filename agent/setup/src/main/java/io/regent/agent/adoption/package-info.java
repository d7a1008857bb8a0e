/** What {@code regent init} does with a PostgreSQL server that is running already. */
@NullMarked
package io.regent.agent.adoption;

import org.jspecify.annotations.NullMarked;
