/// What happened in a simulated cluster, the checkers that judge it, and its trace for TLC.
@NullMarked
package io.floe.simulation.cluster.history;

import org.jspecify.annotations.NullMarked;
