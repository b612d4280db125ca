package io.floe.consensus.metadata.core;

import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.function.Predicate;

/// Decides whether a sealed segment is sufficiently stored. The repair planner, the metadata state
/// machine, the health checks and a store that deletes an unlisted replica all ask here.
///
/// They differ in which of the listed replicas count: those that stay, that are registered, that
/// are live, or all. An evicted segment needs no replica.
///
/// @param replicas how many replicas a segment needs
public record SegmentRedundancy(int replicas) {

  /// What the cluster can give a topic now: its replication factor, lowered to the number of nodes
  /// that take replicas.
  public static SegmentRedundancy achievable(MetadataState state, TopicRecord topic) {
    return new SegmentRedundancy(topic.copies(state.takerCount()));
  }

  public boolean isSufficient(SegmentState.Sealed sealed, Predicate<ReplicaId> counts) {
    return sealed.isEvicted() || count(sealed, counts) >= replicas;
  }

  /// Whether the segment would still be sufficiently stored with one replica less.
  public boolean hasSurplus(SegmentState.Sealed sealed, Predicate<ReplicaId> counts) {
    return count(sealed, counts) > replicas;
  }

  private static int count(SegmentState.Sealed sealed, Predicate<ReplicaId> counts) {
    int count = 0;
    for (ReplicaId replica : sealed.replicas()) {
      count += counts.test(replica) ? 1 : 0;
    }
    return count;
  }
}
