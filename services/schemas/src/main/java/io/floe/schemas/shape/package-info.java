/// Converts the typed values of every format, and those of Connect.
@NullMarked
package io.floe.schemas.shape;

import org.jspecify.annotations.NullMarked;
