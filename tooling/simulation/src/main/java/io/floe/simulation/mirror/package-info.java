/// One mirrored partition and one group, under faults of the source, the leader and the network.
@NullMarked
package io.floe.simulation.mirror;

import org.jspecify.annotations.NullMarked;
