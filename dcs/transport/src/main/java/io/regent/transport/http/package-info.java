/** The HTTP client for members, for the DCS and for other services. */
@NullMarked
package io.regent.transport.http;

import org.jspecify.annotations.NullMarked;
