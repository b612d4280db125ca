/// The limits at which a node refuses requests, and how it tells the operator.
@NullMarked
package io.floe.api.limits;

import org.jspecify.annotations.NullMarked;
