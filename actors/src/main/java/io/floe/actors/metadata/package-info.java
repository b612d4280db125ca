/// The actors that run a node's part in the metadata quorum and store its Raft log.
@NullMarked
package io.floe.actors.metadata;

import org.jspecify.annotations.NullMarked;
