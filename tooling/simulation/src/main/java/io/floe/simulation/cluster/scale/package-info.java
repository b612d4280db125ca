/// The cluster simulator at the size of a large cluster, where it measures costs.
@NullMarked
package io.floe.simulation.cluster.scale;

import org.jspecify.annotations.NullMarked;
