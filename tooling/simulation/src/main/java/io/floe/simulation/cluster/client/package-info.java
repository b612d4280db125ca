/// Plain producers and consumers of a simulated cluster.
@NullMarked
package io.floe.simulation.cluster.client;

import org.jspecify.annotations.NullMarked;
