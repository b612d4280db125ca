/// The share partitions that a node leads: their locks, reads, state writes and dead letters.
@NullMarked
package io.floe.gateway.share;

import org.jspecify.annotations.NullMarked;
