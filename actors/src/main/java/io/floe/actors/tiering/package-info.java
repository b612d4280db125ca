/// Tiered storage on a node: the threads that run the decisions of `io.floe.consensus.tiering`
/// against the object store, and what operators see of them. Reads are in the partition package.
@NullMarked
package io.floe.actors.tiering;

import org.jspecify.annotations.NullMarked;
