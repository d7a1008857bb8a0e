/** Synchronous replication: choosing the synchronous standbys, and who may be promoted without losing a commit. */
@NullMarked
package io.regent.agent.decision.sync;

import org.jspecify.annotations.NullMarked;
