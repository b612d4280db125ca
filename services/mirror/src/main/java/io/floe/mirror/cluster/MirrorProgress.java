package io.floe.mirror.cluster;

import io.floe.model.PartitionId;
import java.util.List;
import java.util.Map;

/// The reports of all nodes on one mirror.
///
/// @param partitions only as their present leaders report them
public record MirrorProgress(
    Map<PartitionId, PartitionProgress> partitions, List<String> problems, SyncReport sync) {

  /// -1 if the partition's leader did not answer.
  public long endOffset(PartitionId id) {
    PartitionProgress progress = partitions.get(id);
    return progress == null ? -1 : progress.endOffset();
  }
}
