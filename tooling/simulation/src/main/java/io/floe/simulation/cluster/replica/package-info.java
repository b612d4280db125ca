/// The shells of the cores that follow, seal and repair segments.
@NullMarked
package io.floe.simulation.cluster.replica;

import org.jspecify.annotations.NullMarked;
