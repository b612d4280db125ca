/// The transactional clients of the cluster simulation, their checkers and the planted bugs. The
/// shells that run the cores on simulated nodes are in `io.floe.simulation.cluster`.
@NullMarked
package io.floe.simulation.transaction;

import org.jspecify.annotations.NullMarked;
