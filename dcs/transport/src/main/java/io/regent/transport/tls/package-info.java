/** Certificates, keys and ciphers as files and settings name them, for both ends of a connection. */
@NullMarked
package io.regent.transport.tls;

import org.jspecify.annotations.NullMarked;
