package io.floe.consensus.placement;

import io.floe.consensus.metadata.core.Draw;
import io.floe.consensus.metadata.core.RackSpread;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeLoad;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaAssignment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Places the successors of segments, one after the other: what it placed counts for what comes
/// next, so that the partitions of a node that died spread over the others.
///
/// The rules, for every occasion:
/// - The replica set has as many stores as the topic wishes, fewer when fewer nodes are live, never
///   fewer than the ack quorum. So a roll after a node joined or came back restores the wish.
/// - The ack quorum is the topic's, lowered only to the number of registered nodes that do not
///   drain.
/// - Only live nodes; those that drain, and after them those that are to be spared
///   ([LivenessView#deprioritized]), only to reach the ack quorum; last of all those that take
///   nothing.
/// - The partition's preferred nodes first ([ReplicaAssignment]), then racks, then the stores of
///   the segment before, then those with the fewest open copies.
///
/// Thread-safety: none; make one for each batch of decisions.
public final class SuccessorPlanner {
  private final LivenessView livenessView;
  private final MetadataState metadata;
  private final LeaderCounts leaders;

  /// By how many this planner has changed the open replicas of each node.
  private final TreeMap<NodeId, Integer> placed = new TreeMap<>();

  public SuccessorPlanner(LivenessView livenessView) {
    this.livenessView = livenessView;
    metadata = livenessView.metadata();
    leaders = new LeaderCounts(metadata);
  }

  /// A planned roll. The writer stays, unless another live store holds the segment and either ranks
  /// before it in the partition's assignment, or the writer's node drains, is to be spared or is
  /// impaired. A full disk it leaves only where the others can acknowledge without it: here records
  /// are refused at once, there they would time out.
  ///
  /// @param holders stores that hold all of the segment
  public NextPlacement onRoll(PartitionId id, Collection<ReplicaId> holders) {
    Place place = place(id);
    if (place == null) {
      return unknown(id);
    }
    NodeRecord present = metadata.node(place.last.writer().node());
    if (present == null || !livenessView.isWriterRegistered(place.last)) {
      return new NextPlacement.None(
          NextPlacement.Reason.WRITER_UNFIT,
          "the process that writes segment "
              + place.last.id()
              + " is registered no more; it is sealed as after a failure");
    }
    NodeRecord other = place.writerOf(holders);
    boolean isHandedOver =
        other != null
            && (isToLeave(present)
                ? isBetterOff(id, other, present)
                : mayLead(other) && (!mayLead(present) || place.rank(other) < place.rank(present)));
    return other != null && isHandedOver ? place.around(other, false) : place.around(present, true);
  }

  /// A planned roll that gives the next segment to another writer.
  public NextPlacement onHandOver(PartitionId id, NodeId writer) {
    Place place = place(id);
    if (place == null) {
      return unknown(id);
    }
    NodeRecord node = metadata.node(writer);
    if (node == null || !livenessView.isLive(writer)) {
      return new NextPlacement.None(
          NextPlacement.Reason.WRITER_UNFIT,
          "node " + writer + (node == null ? " is not registered" : " is not live"));
    }
    return place.around(
        node,
        node.writer().equals(place.last.writer()) && livenessView.isWriterRegistered(place.last));
  }

  /// A planned roll by the same writer that gives one copy of the next segment to another node.
  ///
  /// @param from node of a replica that is not the writer's
  /// @param to live node without a copy
  public NextPlacement onExchange(PartitionId id, NodeId from, NodeId to) {
    Place place = place(id);
    if (place == null) {
      return unknown(id);
    }
    NodeRecord writer = metadata.node(place.last.writer().node());
    NodeRecord target = metadata.node(to);
    if (writer == null
        || target == null
        || !livenessView.isLive(to)
        || from.equals(writer.id())
        || !livenessView.isWriterRegistered(place.last)) {
      return new NextPlacement.None(
          NextPlacement.Reason.WRITER_UNFIT,
          "no replica can move from node " + from + " to node " + to + " with this writer");
    }
    List<NodeRecord> pool = new ArrayList<>(List.of(target));
    for (ReplicaId replica : place.last.replicas()) {
      NodeRecord node = metadata.node(replica.node());
      if (node != null && livenessView.isGood(replica) && !node.id().equals(from)) {
        pool.add(node);
      }
    }
    return place.around(writer, true, pool);
  }

  /// A seal after a failure: the writer is a live store that holds the segment, the first in the
  /// partition's assignment or else the one with the fewest leaders.
  ///
  /// @param holders stores that hold all of the segment after the repair, or that could be it
  public NextPlacement onFailure(PartitionId id, Collection<ReplicaId> holders) {
    Place place = place(id);
    if (place == null) {
      return unknown(id);
    }
    NodeRecord writer = place.writerOf(holders);
    return writer == null
        ? new NextPlacement.None(
            NextPlacement.Reason.NO_LIVE_HOLDER,
            "no live store holds all of segment " + place.last.id())
        : place.around(writer, false);
  }

  /// The stores that are to hold all of a segment when it is sealed after a failure, those that
  /// hold it already first: then its other live replicas, and others only as far as the ack quorum
  /// needs them (I7). Fewer than the ack quorum when too few nodes are live: the seal waits.
  ///
  /// @param holders live stores that hold all of it
  public List<ReplicaId> finalReplicas(PartitionId id, Collection<ReplicaId> holders) {
    Place place = place(id);
    if (place == null) {
      return List.of();
    }
    List<ReplicaId> finals = new ArrayList<>(holders);
    for (ReplicaId replica : place.last.replicas()) {
      if (livenessView.isGood(replica) && !finals.contains(replica)) {
        finals.add(replica);
      }
    }
    List<NodeRecord> others = livenessView.liveNodes();
    others.removeIf(node -> finals.contains(node.replica()));
    others.sort(
        Comparator.<NodeRecord, Boolean>comparing(NodeRecord::isDraining)
            .thenComparingInt(place::rank)
            .thenComparingInt(this::openReplicas)
            .thenComparingLong(place::draw)
            .thenComparing(NodeRecord::id));
    for (NodeRecord node : others) {
      if (finals.size() < place.last.ackQuorum()) {
        finals.add(node.replica());
      }
    }
    return List.copyOf(finals);
  }

  /// Whether enough other nodes take records to acknowledge them without this one.
  public boolean isPossibleWithout(PartitionId id, NodeId without) {
    TopicRecord topic = metadata.topic(id.topic());
    long able =
        livenessView.liveNodes().stream()
            .filter(node -> !node.id().equals(without) && !livenessView.isExcluded(node.id()))
            .count();
    return topic != null && able >= topic.ackQuorum(metadata.takerCount());
  }

  /// Whether a partition is to go on at another node than the one that is to leave it.
  private boolean isBetterOff(PartitionId id, NodeRecord other, NodeRecord present) {
    return livenessView.isExcluded(present.id())
        ? !livenessView.isExcluded(other.id()) && isPossibleWithout(id, present.id())
        : !isToLeave(other);
  }

  /// Whether a successor could be placed at all; places nothing.
  public boolean isPossible(TopicRecord topic) {
    return livenessView.liveNodes().size() >= topic.ackQuorum(metadata.takerCount());
  }

  /// Whether a node is to write nothing more, if there is another one.
  private boolean isToLeave(NodeRecord node) {
    return node.isDraining() || livenessView.isDeprioritized(node.id());
  }

  private boolean mayLead(NodeRecord node) {
    return !isToLeave(node) && !livenessView.isImpaired(node.id());
  }

  private static NextPlacement.None unknown(PartitionId id) {
    return new NextPlacement.None(
        NextPlacement.Reason.UNKNOWN_PARTITION, "partition " + id + " does not exist");
  }

  private @Nullable Place place(PartitionId id) {
    TopicRecord topic = metadata.topic(id.topic());
    PartitionRecord partition = metadata.partition(id);
    return topic == null || partition == null ? null : new Place(topic, partition);
  }

  private int openReplicas(NodeRecord node) {
    NodeLoad load = metadata.load(node.id());
    return load.openCopies() + placed.getOrDefault(node.id(), 0);
  }

  /// One decision.
  private final class Place {
    private final TopicRecord topic;
    private final SegmentRecord last;
    private final ReplicaAssignment assignment;

    Place(TopicRecord topic, PartitionRecord partition) {
      this.topic = topic;
      last = partition.last();
      assignment = partition.assignment();
    }

    private int rank(NodeRecord node) {
      return assignment.rank(node.id());
    }

    /// Whether a preferred node could replace a writer that is not preferred.
    private boolean isStandIn(NodeRecord writer, List<NodeRecord> pool) {
      return !assignment.prefers(writer.id())
          && pool.stream().anyMatch(node -> assignment.prefers(node.id()));
    }

    private long draw(NodeRecord node) {
      return Draw.of(last.id().value(), node.id().value());
    }

    @Nullable NodeRecord writerOf(Collection<ReplicaId> holders) {
      Comparator<NodeRecord> order =
          Comparator.<NodeRecord, Boolean>comparing(node -> livenessView.isExcluded(node.id()))
              .thenComparing(node -> livenessView.isDeprioritized(node.id()))
              .thenComparing(NodeRecord::isDraining)
              .thenComparing(node -> livenessView.isImpaired(node.id()))
              .thenComparingInt(this::rank)
              .thenComparingInt(node -> leaders.of(node.id(), topic.id()))
              .thenComparingLong(this::draw)
              .thenComparing(NodeRecord::id);
      NodeRecord best = null;
      for (ReplicaId holder : holders) {
        NodeRecord node = metadata.node(holder.node());
        if (node != null
            && livenessView.isGood(holder)
            && (best == null || order.compare(node, best) < 0)) {
          best = node;
        }
      }
      return best;
    }

    NextPlacement around(NodeRecord writer, boolean isSameProcess) {
      return around(writer, isSameProcess, pool(writer));
    }

    NextPlacement around(NodeRecord writer, boolean isSameProcess, List<NodeRecord> pool) {
      int ackQuorum = topic.ackQuorum(metadata.takerCount());
      if (pool.size() < ackQuorum) {
        return new NextPlacement.None(
            NextPlacement.Reason.TOO_FEW_LIVE,
            "only "
                + pool.size()
                + " live nodes can hold a replica, fewer than the ack quorum "
                + ackQuorum
                + " of topic "
                + topic.name());
      }
      int replicationFactor = topic.copies(metadata.takerCount());
      // The only copy is on a node that is to leave: it gets a second one, to hand over to.
      boolean isLeaving = isToLeave(writer) || isStandIn(writer, pool);
      int replicas =
          Math.min(isLeaving ? Math.max(replicationFactor, 2) : replicationFactor, pool.size());
      Comparator<NodeRecord> preference =
          Comparator.<NodeRecord, Boolean>comparing(NodeRecord::isDraining)
              .thenComparing(node -> !last.replicas().contains(node.replica()))
              .thenComparingInt(SuccessorPlanner.this::openReplicas)
              .thenComparingLong(this::draw)
              .thenComparing(NodeRecord::id);
      List<NodeRecord> chosen =
          RackSpread.around(writer, assignment.preferred(), pool, replicas, preference);
      count(writer, chosen);
      return new NextSegment(
          writer.writer(),
          isSameProcess,
          chosen.stream().map(NodeRecord::replica).toList(),
          Math.max(ackQuorum, chosen.size() / 2 + 1));
    }

    /// Live nodes that take copies, and of those that drain or are to be spared as many as the ack
    /// quorum needs. A slow one, too, where the writer is to leave and has nobody to hand over to.
    private List<NodeRecord> pool(NodeRecord writer) {
      int ackQuorum = topic.ackQuorum(metadata.takerCount());
      List<NodeRecord> pool = livenessView.openTakers();
      if (!pool.contains(writer)) {
        pool.add(writer);
      }
      List<NodeRecord> others = livenessView.liveNodes();
      others.sort(Comparator.comparingInt(this::reluctance));
      boolean mustGo = writer.isDraining() || livenessView.isExcluded(writer.id());
      int wanted = mustGo ? Math.max(ackQuorum, 2) : ackQuorum;
      for (NodeRecord node : others) {
        if (pool.size() >= wanted) {
          break;
        }
        boolean canFollow = !node.isDraining() && !livenessView.isExcluded(node.id());
        if (!pool.contains(node) && (canFollow || pool.size() < ackQuorum)) {
          pool.add(node);
        }
      }
      return pool;
    }

    /// The smaller, the sooner a node is taken though it should not be. Of those that could not
    /// keep up the ones that the last segment did without have had time to recover.
    private int reluctance(NodeRecord node) {
      if (!livenessView.isDeprioritized(node.id())) {
        return 0;
      }
      if (livenessView.isExcluded(node.id())) {
        return 3;
      }
      return last.replicas().contains(node.replica()) ? 2 : 1;
    }

    private void count(NodeRecord writer, List<NodeRecord> chosen) {
      leaders.move(topic.id(), last.writer().node(), writer.id());
      last.replicas().forEach(replica -> placed.merge(replica.node(), -1, Integer::sum));
      chosen.forEach(node -> placed.merge(node.id(), 1, Integer::sum));
    }
  }
}
