/// The mirror service of a node, and the operations that it serves.
@NullMarked
package io.floe.mirror.node;

import org.jspecify.annotations.NullMarked;
