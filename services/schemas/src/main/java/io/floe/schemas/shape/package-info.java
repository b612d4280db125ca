/// Types and typed values that are independent of a schema's format.
@NullMarked
package io.floe.schemas.shape;

import org.jspecify.annotations.NullMarked;
