package io.floe.actors.admin;

import io.floe.api.admin.ClusterReply;
import io.floe.api.admin.VerificationReport;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// What an operator may ask of one node beside metadata changes.
///
/// Thread-safety: any thread; nothing blocks. A stage fails only when the outcome is unknown.
public interface ReplicationOperations {

  /// Begins to verify this node's sealed copies; what is damaged is repaired from other nodes, as
  /// after any scrub.
  ///
  /// @param token names the request in [#copyReports]; a known one begins nothing again
  /// @param topic of these only; null: all
  CompletionStage<VerificationReport> verifyCopies(String token, @Nullable TopicId topic);

  /// The newest few requests, the oldest first.
  CompletionStage<List<VerificationReport>> copyReports();

  /// Asks the writer of an open segment, if it is on this node, for a planned roll.
  ///
  /// @param writer who is to write the next segment
  /// @param copyTo node that is to get the copy of `copyFrom`, both null when only the leader moves
  void move(
      PartitionId partition,
      SegmentId segment,
      NodeId writer,
      @Nullable NodeId copyFrom,
      @Nullable NodeId copyTo);

  /// Takes sealed segments off a partition's chain whose only copies were on nodes that will not
  /// come back. Their records are lost.
  ///
  /// @param lost the nodes; what a live one has is kept
  /// @param reason in the operator's words, not empty
  /// @return completes when it is done, or refused
  CompletionStage<ClusterReply> giveUp(PartitionId partition, Set<NodeId> lost, String reason);

  /// Seals the unsealed segment of a partition without its recovery quorum. Records may be lost.
  ///
  /// @param reason in the operator's words, not empty
  /// @return completes when the seal is under way here, or refused; how it ends shows the metadata
  CompletionStage<ClusterReply> forceSeal(PartitionId partition, String reason);
}
