/// A node's key indexes: it builds them, reads by key, and looks up versions for its writers.
@NullMarked
package io.floe.actors.keys;

import org.jspecify.annotations.NullMarked;
