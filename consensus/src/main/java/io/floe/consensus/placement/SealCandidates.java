package io.floe.consensus.placement;

import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The partitions that may need a seal: those whose last segment is not open and healthy.
///
/// A node plans its seals at every tick of a failover, and every second while any node is down.
/// With this set it scans all partitions only when a node or its liveness has changed. In between,
/// only an event that changes a partition's last segment can add a candidate.
///
/// Thread-safety: none.
final class SealCandidates {
  /// A healthy cluster does not plan, so its rolls would add every partition in time. Beyond this
  /// number the set is dropped, and the next plan scans.
  static final int TRACKED_MAX = 10_000;

  private final NodeId self;
  private final Set<PartitionId> candidates = new TreeSet<>();

  /// Those of the last scan, or null if the next plan must scan.
  private @Nullable Conditions scanned;

  /// The metadata version up to which the candidates are complete.
  private long version;

  /// All that the health of a segment depends on, apart from its own record.
  private record Conditions(List<NodeRecord> nodes, Set<NodeId> live, Set<SegmentId> damaged) {}

  SealCandidates(NodeId self) {
    this.self = self;
  }

  /// Follows a metadata entry. If one is left out, the next [#find] scans.
  ///
  /// @param state the metadata after the entry
  void applied(MetadataState state, List<MetadataEvent> events) {
    if (scanned == null || version + events.size() != state.version()) {
      return;
    }
    version = state.version();
    events.forEach(this::applied);
    if (candidates.size() > TRACKED_MAX) {
      candidates.clear();
      scanned = null;
    }
  }

  private void applied(MetadataEvent event) {
    switch (event) {
      case MetadataEvent.TopicCreated created -> add(created.id(), 0, created.segments().size());
      case MetadataEvent.PartitionsCreated created ->
          add(created.id(), created.firstPartition(), created.segments().size());
      case MetadataEvent.SegmentSealingBegun begun -> candidates.add(begun.partition());
      case MetadataEvent.SegmentSealsBegun begun ->
          begun.begun().forEach(item -> candidates.add(item.partition()));
      case MetadataEvent.SegmentsSealedAndOpened sealed ->
          sealed.applied().forEach(item -> candidates.add(item.partition()));
      case MetadataEvent.SegmentForceSealed forced -> candidates.add(forced.change().partition());
      default -> {}
    }
  }

  private void add(TopicId topic, int firstIndex, int count) {
    for (int index = firstIndex; index < firstIndex + count; index++) {
      candidates.add(new PartitionId(topic, index));
    }
  }

  /// The same partitions as [#scan], in the order of their ids.
  Collection<PartitionId> find(LivenessView view, Set<SegmentId> damagedHere) {
    MetadataState state = view.metadata();
    Conditions conditions =
        new Conditions(List.copyOf(state.nodes()), view.live(), new TreeSet<>(damagedHere));
    if (conditions.equals(scanned) && version == state.version()) {
      Predicate<SegmentRecord> isHealthy = health(view, self, damagedHere);
      candidates.removeIf(
          id -> {
            PartitionRecord partition = state.partition(id);
            return partition == null || isHealthy.test(partition.last());
          });
    } else {
      candidates.clear();
      candidates.addAll(scan(view, self, damagedHere));
      scanned = conditions;
      version = state.version();
    }
    return List.copyOf(candidates);
  }

  /// The candidates by topic name and index. O(partitions).
  static List<PartitionId> scan(LivenessView view, NodeId self, Set<SegmentId> damagedHere) {
    Predicate<SegmentRecord> isHealthy = health(view, self, damagedHere);
    List<PartitionId> found = new ArrayList<>();
    for (TopicRecord topic : view.metadata().topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        if (!isHealthy.test(partition.last())) {
          found.add(new PartitionId(topic.id(), partition.index()));
        }
      }
    }
    return found;
  }

  /// Accepts the last segments for which [SealTriggers] has no reason to seal.
  private static Predicate<SegmentRecord> health(
      LivenessView view, NodeId self, Set<SegmentId> damagedHere) {
    Map<WriterId, ReplicaId> liveWriters = new HashMap<>();
    view.liveNodes().forEach(node -> liveWriters.put(node.writer(), node.replica()));
    return last -> {
      ReplicaId writersStore = liveWriters.get(last.writer());
      return last.state() instanceof SegmentState.Open
          && writersStore != null
          && last.replicas().contains(writersStore)
          && (!writersStore.node().equals(self) || view.goodOf(last.replicas()) >= last.ackQuorum())
          && !damagedHere.contains(last.id());
    };
  }
}
