/// Bugs that a simulation plants, to show that its checkers catch them.
@NullMarked
package io.floe.simulation.cluster.bug;

import org.jspecify.annotations.NullMarked;
