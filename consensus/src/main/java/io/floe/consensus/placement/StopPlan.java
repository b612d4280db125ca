package io.floe.consensus.placement;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Who takes over what a node writes that is about to stop: the same nodes as if it had died, but
/// before clients miss it.
public final class StopPlan {
  /// One partition and its next writer.
  ///
  /// @param segment the last one, which the stopping node writes
  /// @param writer who is to write the next one
  public record Move(PartitionId partition, SegmentId segment, NodeId writer) {}

  private StopPlan() {}

  /// What can be given away. Left out are the partitions that nobody else can write: those with no
  /// other live copy, and those that would have too few.
  ///
  /// @param alsoStopping other nodes that are about to stop. They may get replicas, but no
  ///   partition to write: they would hand it back.
  public static List<Move> of(LivenessView now, WriterId stopping, Set<NodeId> alsoStopping) {
    MetadataState metadata = now.metadata();
    TreeSet<NodeId> others = new TreeSet<>(now.live());
    others.remove(stopping.node());
    SuccessorPlanner planner =
        new SuccessorPlanner(
            LivenessView.of(metadata, others)
                .sparing(now.deprioritized())
                .withExcluded(now.excluded())
                .withImpaired(now.impaired()));
    List<Move> moves = new ArrayList<>();
    for (TopicRecord topic : metadata.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        SegmentRecord last = partition.last();
        PartitionId id = new PartitionId(topic.id(), partition.index());
        if (!last.writer().equals(stopping)) {
          continue;
        }
        List<ReplicaId> candidates =
            last.replicas().stream().filter(each -> !alsoStopping.contains(each.node())).toList();
        if (planner.onFailure(id, candidates) instanceof NextSegment next) {
          moves.add(new Move(id, last.id(), next.writer().node()));
        }
      }
    }
    return moves;
  }
}
