/** Real clusters and their DCS: its keys, its outages, and the embedded one. */
@NullMarked
package io.regent.it.dcs;

import org.jspecify.annotations.NullMarked;
