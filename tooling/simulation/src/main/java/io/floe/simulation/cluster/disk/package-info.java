/// A simulated machine's disk, and what it keeps through crashes.
@NullMarked
package io.floe.simulation.cluster.disk;

import org.jspecify.annotations.NullMarked;
