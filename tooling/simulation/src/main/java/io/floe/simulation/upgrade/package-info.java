/// The simulation of a metadata quorum whose nodes are upgraded and rolled back.
@NullMarked
package io.floe.simulation.upgrade;

import org.jspecify.annotations.NullMarked;
