/** A cluster and its standby cluster exchange their roles: {@code regentctl switch-cluster}. */
@NullMarked
package io.regent.operation.clusterswitch;

import org.jspecify.annotations.NullMarked;
