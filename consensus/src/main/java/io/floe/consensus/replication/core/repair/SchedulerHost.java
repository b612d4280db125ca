package io.floe.consensus.replication.core.repair;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The node that a [RepairScheduler] runs on: its effects, and two questions. No method may call
/// the scheduler.
public interface SchedulerHost {

  /// A replica of a sealed segment to copy to this node.
  ///
  /// @param replaced the replica that it replaces in the metadata, or null
  /// @param sources nodes that hold the segment, in the order in which to ask them
  record Repair(
      PartitionId partition,
      SegmentRecord segment,
      SegmentState.Sealed sealed,
      @Nullable ReplicaId replaced,
      List<NodeId> sources) {
    public Repair {
      sources = List.copyOf(sources);
    }
  }

  /// Whether this node has a data session with another one.
  boolean isConnected(NodeId node);

  /// Reserves the segment for a repair, until that ends. Returns false while something else on this
  /// node writes its replica.
  boolean reserve(SegmentId segment);

  /// Starts a [RepairCore]; answered by [SchedulerEvent.RepairEnded].
  void beginRepair(Repair repair);

  /// Tells the running repair of a segment that its metadata may have changed.
  void segmentChanged(SegmentId segment);

  /// Reads the local replica from end to end; answered by [SchedulerEvent.Verified].
  void verify(SegmentId segment);

  /// Answered by [SchedulerEvent.RemovalEnded] with the same `isSurplus`.
  void proposeRemoval(MetadataCommand.ReplaceReplica removal, boolean isSurplus);

  /// Asks the local writer of a segment for a roll.
  ///
  /// @param writer the next segment's writer, or null to let the planner choose
  void roll(PartitionId partition, SegmentId segment, String reason, @Nullable NodeId writer);

  /// Asks the local writer of a segment for a roll that moves one node's replica to another.
  void exchange(PartitionId partition, SegmentId segment, String reason, NodeId from, NodeId to);
}
