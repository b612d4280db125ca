package io.floe.api.transaction;

import io.floe.model.PartitionId;
import io.floe.model.transaction.Marker;
import java.util.concurrent.CompletionStage;

/// This node's group coordinator, as a participant in transactions.
///
/// Thread-safety: any thread; nothing blocks.
public interface OffsetsParticipant {
  /// A group's partition of `__consumer_offsets`. Creates the topic if it does not exist.
  CompletionStage<PartitionId> partitionOf(String groupId);

  /// Ends a transaction in a partition that this node leads. Completes normally only when the
  /// marker is committed; after a failure the sender tries again.
  CompletionStage<Void> writeMarker(PartitionId partition, Marker marker);
}
