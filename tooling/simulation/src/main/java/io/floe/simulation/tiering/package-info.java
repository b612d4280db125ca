/// Runs the procedures of tiered storage against the real metadata state machine and a bucket in
/// memory. Replication is left to the cluster simulation: here a partition is its metadata, its
/// high watermark and its transactions.
@NullMarked
package io.floe.simulation.tiering;

import org.jspecify.annotations.NullMarked;
