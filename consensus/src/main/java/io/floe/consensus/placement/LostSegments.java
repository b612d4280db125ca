package io.floe.consensus.placement;

import io.floe.consensus.metadata.core.MetadataCommand.GiveUpSegments;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Finds the sealed segments of a partition that are gone with certain nodes.
public final class LostSegments {
  private LostSegments() {}

  /// What an operator gives up who says that nodes will not come back: one command for each run of
  /// neighbours. O(segments of the partition).
  ///
  /// @param nodes whose stores are gone; what a live one has is kept all the same
  public static List<GiveUpSegments> of(
      LivenessView livenessView, PartitionId id, Set<NodeId> nodes, String reason) {
    PartitionRecord partition = livenessView.metadata().partition(id);
    List<GiveUpSegments> runs = new ArrayList<>();
    if (partition == null) {
      return runs;
    }
    Set<ReplicaId> stores = new LinkedHashSet<>();
    SegmentId first = null;
    SegmentId last = null;
    long end = -1;
    for (SegmentRecord segment : partition.chain()) {
      SegmentState.Sealed lost =
          segment.state() instanceof SegmentState.Sealed sealed
                  && sealed.isLostWithReplicas()
                  && sealed.replicas().stream()
                      .allMatch(replica -> isLost(livenessView, replica, nodes))
              ? sealed
              : null;
      // A run does not reach over an older gap: gaps never overlap.
      if (first != null && last != null && (lost == null || segment.baseOffset() != end)) {
        runs.add(new GiveUpSegments(id, first, last, List.copyOf(stores), reason));
        first = null;
        stores.clear();
      }
      if (lost != null) {
        first = first == null ? segment.id() : first;
        last = segment.id();
        end = lost.endOffset();
        stores.addAll(lost.replicas());
      }
    }
    return runs; // The last segment is never sealed, so that no run is left.
  }

  private static boolean isLost(LivenessView livenessView, ReplicaId replica, Set<NodeId> nodes) {
    return !livenessView.isGood(replica)
        && (!livenessView.isRegistered(replica) || nodes.contains(replica.node()));
  }
}
