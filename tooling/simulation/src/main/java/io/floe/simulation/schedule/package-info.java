/// The simulation of one schedule partition and its leaders.
@NullMarked
package io.floe.simulation.schedule;

import org.jspecify.annotations.NullMarked;
