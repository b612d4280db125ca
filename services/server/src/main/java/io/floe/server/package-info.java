/// Assembles a node with its listeners, for `floe start` and for `EmbeddedFloe`.
@NullMarked
package io.floe.server;

import org.jspecify.annotations.NullMarked;
