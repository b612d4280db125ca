/// What the three schema formats share.
@NullMarked
package io.floe.schemas.format;

import org.jspecify.annotations.NullMarked;
