package io.floe.actors.admin;

import io.floe.api.admin.AdminResult;
import io.floe.api.admin.VerificationReport;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// What admin operations need from this node's replication actors. [Admin] documents each operation
/// under the same name.
///
/// Thread-safety: any thread; nothing blocks. A stage fails only when its outcome is unknown.
public interface ReplicationOperations {
  CompletionStage<VerificationReport> verifyReplicas(String token, @Nullable TopicId topic);

  CompletionStage<List<VerificationReport>> verifications();

  void moveLeader(PartitionId partition, SegmentId open, NodeId to);

  void moveReplica(PartitionId partition, SegmentId open, NodeId from, NodeId to);

  CompletionStage<AdminResult> forceSeal(
      PartitionId partition, @Nullable SegmentId expected, String reason, boolean validateOnly);

  CompletionStage<AdminResult> giveUp(
      PartitionId partition,
      Set<NodeId> lost,
      @Nullable SegmentId expected,
      String reason,
      boolean validateOnly);
}
