@NullMarked
package io.regent.it.torture;

import org.jspecify.annotations.NullMarked;
