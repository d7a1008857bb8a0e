/** Selects the members to query and stream from, and detects whether another member has newer WAL. */
@NullMarked
package io.regent.agent.decision.members;

import org.jspecify.annotations.NullMarked;
