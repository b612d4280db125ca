package io.floe.mirror.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one node knows of a mirror.
///
/// @param problem why it cannot fetch, or null
/// @param sync null unless it leads the metadata
public record NodeReport(
    @Nullable String problem, List<PartitionProgress> partitions, @Nullable SyncReport sync) {
  public static final NodeReport EMPTY = new NodeReport(null, List.of(), null);
}
