/// Compaction on a simulated cluster, and its checkers.
@NullMarked
package io.floe.simulation.cluster.compaction;

import org.jspecify.annotations.NullMarked;
