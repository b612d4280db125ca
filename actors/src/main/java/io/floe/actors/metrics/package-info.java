/// The metrics of a node's partitions, replication, store and metadata quorum.
@NullMarked
package io.floe.actors.metrics;

import org.jspecify.annotations.NullMarked;
