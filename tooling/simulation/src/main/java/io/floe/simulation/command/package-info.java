/// The command that runs a simulation by seed and prints what happened.
@NullMarked
package io.floe.simulation.command;

import org.jspecify.annotations.NullMarked;
