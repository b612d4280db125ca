package io.floe.api.admin;

import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.placement.ClusterStatus;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/// Admin operations on topics, segments and the cluster.
public interface Admin {
  /// What the nodes say of their disks, and of the copies of what they write. It may be some
  /// seconds old.
  ClusterStatus status();

  /// The group that keeps the metadata.
  CompletionStage<ClusterView> cluster();

  /// Changes that group; any node may be asked. The stage fails only when the outcome is unknown.
  CompletionStage<ClusterReply> changeCluster(ClusterChange change, NodeId node);

  /// What an operator may ask of this node.
  Upkeep upkeep();

  /// Proposes a change. The stage completes when the change is durable and applied on this node (a
  /// created topic is then usable), or with the refusal; it fails only when the outcome is unknown.
  CompletionStage<CommandResult> submit(MetadataCommand command);

  /// Stands for the high watermark in [#deleteRecords].
  long HIGH_WATERMARK = -1;

  /// Deletes the records below offsets, of partitions that this node writes. Their files go as soon
  /// as they hold nothing else. The stage never fails.
  ///
  /// @param below by partition the first offset to be kept, or [#HIGH_WATERMARK]
  CompletionStage<Map<PartitionId, TrimResult>> deleteRecords(Map<PartitionId, Long> below);

  /// What this node's store takes of the disk. The exception to the rule: it asks the file system,
  /// so call it on a thread that may block.
  StoreUsage storeUsage() throws IOException;
}
