/// The recovery of a simulated cluster from a lost metadata majority, and its checkers.
@NullMarked
package io.floe.simulation.cluster.recovery;

import org.jspecify.annotations.NullMarked;
