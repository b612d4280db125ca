/// A simulated machine and its process, and the network and metadata log that connect machines.
@NullMarked
package io.floe.simulation.cluster.host;

import org.jspecify.annotations.NullMarked;
