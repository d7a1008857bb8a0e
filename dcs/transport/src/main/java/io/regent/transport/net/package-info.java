/** How a server is reached by its name. */
@NullMarked
package io.regent.transport.net;

import org.jspecify.annotations.NullMarked;
