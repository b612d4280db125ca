/// The shells of the cores that write a segment.
@NullMarked
package io.floe.simulation.cluster.writer;

import org.jspecify.annotations.NullMarked;
