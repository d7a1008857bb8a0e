/** Keys and certificates in the text form of OpenSSL. */
@NullMarked
package io.regent.transport.pem;

import org.jspecify.annotations.NullMarked;
