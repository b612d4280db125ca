/// Transaction coordinators and committed reads on a simulated cluster.
@NullMarked
package io.floe.simulation.cluster.transaction;

import org.jspecify.annotations.NullMarked;
