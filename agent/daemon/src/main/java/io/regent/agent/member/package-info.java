/** What this node publishes of itself: its record in the store and the snapshot behind its API; what it is asked for; and its clients for the other members. */
@NullMarked
package io.regent.agent.member;

import org.jspecify.annotations.NullMarked;
