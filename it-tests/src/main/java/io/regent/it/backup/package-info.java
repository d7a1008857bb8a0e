/** Clusters whose backups and log are kept by the real pgBackRest and Barman. */
@NullMarked
package io.regent.it.backup;

import org.jspecify.annotations.NullMarked;
