/// Calls between the listeners of different nodes.
@NullMarked
package io.floe.api.peer;

import org.jspecify.annotations.NullMarked;
