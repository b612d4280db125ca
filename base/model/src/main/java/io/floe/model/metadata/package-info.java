/// Immutable records of the cluster metadata: nodes, topics, partitions and segments.
@NullMarked
package io.floe.model.metadata;

import org.jspecify.annotations.NullMarked;
