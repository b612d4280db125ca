/// Runs the cores of `io.floe.consensus.compaction` and the cleaning engine on a node.
@NullMarked
package io.floe.actors.compaction;

import org.jspecify.annotations.NullMarked;
