package io.floe.simulation.cluster.history;

import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.WriterId;
import io.floe.simulation.cluster.disk.StoredBatch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What is known of a segment, whoever holds it.
final class SegmentHistory {
  final SegmentDescription description;

  /// The writer's batches, by base offset: the truth.
  final TreeMap<Long, StoredBatch> assigned = new TreeMap<>();

  /// The largest end that a store had synced at any time.
  final Map<String, Long> syncedEnds = new TreeMap<>();

  /// The largest end that a store acked, or counted for itself.
  final Map<String, Long> ackedEnds = new TreeMap<>();

  /// The largest end that a fenced store reported.
  final Map<String, Long> reportedEnds = new TreeMap<>();

  final Map<String, Long> reportedAttempts = new TreeMap<>();

  @Nullable WriterId writer;
  boolean isProposed;

  /// Whether a rewrite made it, and whether that was committed.
  boolean isOutput;

  boolean isSwappedIn;

  /// Copies that a roll left behind.
  List<ReplicaId> leftOut = List.of();

  /// Whether a copy was found damaged while it was open.
  boolean wasDamaged;

  /// Replicas that told a sealer that they can read all that they hold.
  final Set<ReplicaId> reportedIntact = new HashSet<>();

  /// Replicas with damage that only a repair after the seal can remove.
  final Set<ReplicaId> unwritable = new HashSet<>();

  long ackedEnd;
  long exposedEnd;
  long highWatermark;
  SegmentState.@Nullable Sealed sealed;

  SegmentHistory(SegmentDescription description) {
    this.description = description;
    ackedEnd = description.baseOffset();
    exposedEnd = description.baseOffset();
    highWatermark = description.baseOffset();
  }

  long committed() {
    List<Long> ends = new ArrayList<>();
    for (ReplicaId replica : description.replicas()) {
      ends.add(syncedEnds.getOrDefault(ClusterHistory.name(replica), description.baseOffset()));
    }
    ends.sort(null);
    return ends.get(ends.size() - description.ackQuorum());
  }
}
