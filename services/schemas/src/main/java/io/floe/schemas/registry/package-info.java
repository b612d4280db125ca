/// The registry's operations, apart from HTTP and from the metadata log.
@NullMarked
package io.floe.schemas.registry;

import org.jspecify.annotations.NullMarked;
