/** JSON as plain Java values. */
@NullMarked
package io.regent.transport.json;

import org.jspecify.annotations.NullMarked;
