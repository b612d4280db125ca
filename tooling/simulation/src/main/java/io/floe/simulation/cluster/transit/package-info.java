/// Replication through the object store in the cluster's simulation.
@NullMarked
package io.floe.simulation.cluster.transit;

import org.jspecify.annotations.NullMarked;
