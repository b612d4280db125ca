/// Runs the transaction coordinators of a node, and routes requests and markers between nodes.
@NullMarked
package io.floe.actors.transaction;

import org.jspecify.annotations.NullMarked;
