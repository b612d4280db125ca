/// One share partition with its log, leaders, coordinator, workers and dead-letter topic.
@NullMarked
package io.floe.simulation.share;

import org.jspecify.annotations.NullMarked;
