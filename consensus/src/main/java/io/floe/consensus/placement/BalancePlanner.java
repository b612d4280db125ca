package io.floe.consensus.placement;

import io.floe.consensus.metadata.core.RackSpread;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaAssignment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Makes a [BalancePlan]: first leaders off nodes that drain or are impaired, then leaders, then
/// open copies.
///
/// A leader moves only to a live replica of its segment, which has the data at hand. A new node is
/// in no replica set: it gets copies first, and leaders when it has them. A partition with
/// preferred replicas counts as load, but moves only off such a node.
final class BalancePlanner {
  private final LivenessView livenessView;
  private final MetadataState metadata;
  private final BalancePlan.Settings settings;
  private final SuccessorPlanner successors;
  private final List<NodeRecord> takers;
  private final List<NodeRecord> leaderTakers;
  private final List<BalancePlan.Move> moves = new ArrayList<>();
  private final LeaderCounts leaderCounts;

  /// Of every registered node; changed as moves are decided.
  private final SortedMap<NodeId, Integer> leaders;

  private final TreeMap<NodeId, Integer> copies = new TreeMap<>();
  private final TreeMap<NodeId, List<Led>> led = new TreeMap<>();
  private final TreeMap<TopicId, TreeMap<NodeId, Integer>> topicLeaders = new TreeMap<>();

  /// The partitions for which a move of a replica was tried. Each gets one at most.
  private final Set<PartitionId> tried = new HashSet<>();

  /// By node, the segments that it follows and that may move, in the order of [#led].
  private final Map<NodeId, List<Led>> followed = new HashMap<>();

  /// Those of them that may move to a rack. With racks of unequal size most pairs of nodes have
  /// none, and a search for each pair would take minutes in a large cluster.
  private final Map<Exchange, List<Led>> exchangeable = new HashMap<>();

  private record Exchange(NodeId from, String toRack) {}

  /// A partition whose open segment a live node writes.
  ///
  /// @param isPinned whether its writer stays unless its node drains or is impaired: the partition
  ///   is internal or has preferred replicas
  private record Led(
      PartitionId id, SegmentRecord last, boolean isPinned, ReplicaAssignment assignment) {}

  BalancePlanner(LivenessView livenessView, BalancePlan.Settings settings) {
    this.livenessView = livenessView;
    this.settings = settings;
    metadata = livenessView.metadata();
    successors = new SuccessorPlanner(livenessView);
    takers = livenessView.openTakers();
    leaderTakers = takers.stream().filter(node -> !livenessView.isImpaired(node.id())).toList();
    leaderCounts = new LeaderCounts(metadata);
    leaders = leaderCounts.ofUsers();
    for (NodeRecord node : metadata.nodes()) {
      copies.put(node.id(), metadata.load(node.id()).openCopies());
      led.put(node.id(), new ArrayList<>());
    }
  }

  private void indexPartitions() {
    for (TopicRecord topic : metadata.topics()) {
      TreeMap<NodeId, Integer> ofTopic = new TreeMap<>();
      topicLeaders.put(topic.id(), ofTopic);
      for (PartitionRecord partition : topic.partitions()) {
        SegmentRecord last = partition.last();
        NodeId writer = last.writer().node();
        ofTopic.merge(writer, 1, Integer::sum);
        List<Led> ofWriter = led.get(writer);
        if (ofWriter != null
            && last.state() instanceof SegmentState.Open
            && livenessView.isLive(writer)
            && livenessView.isWriterRegistered(last)) {
          ofWriter.add(
              new Led(
                  new PartitionId(topic.id(), partition.index()),
                  last,
                  topic.isInternal() || !partition.assignment().isAutomatic(),
                  partition.assignment()));
        }
      }
    }
  }

  private void indexFollowers() {
    for (List<Led> ofWriter : led.values()) {
      for (Led segment : ofWriter) {
        for (ReplicaId replica : segment.last.replicas()) {
          if (segment.assignment.isAutomatic()
              && !segment.last.writer().node().equals(replica.node())) {
            followed.computeIfAbsent(replica.node(), _ -> new ArrayList<>()).add(segment);
          }
        }
      }
    }
  }

  BalancePlan plan() {
    SortedMap<NodeId, Integer> before = new TreeMap<>(leaders);
    boolean isEven = isEven(leaders, leaderTakers) && isEven(copies, takers);
    if (isEven && metadata.nodes().stream().noneMatch(this::isToLeadNothing)) {
      return new BalancePlan(moves, before, leaders);
    }
    indexPartitions();
    drain();
    balanceLeaders();
    balanceCopies();
    return new BalancePlan(moves, before, leaders);
  }

  private boolean isToLeadNothing(NodeRecord node) {
    return node.isDraining() || livenessView.isImpaired(node.id());
  }

  private void drain() {
    for (NodeRecord node : metadata.nodes()) {
      if (isToLeadNothing(node)) {
        BalancePlan.Reason reason =
            node.isDraining() ? BalancePlan.Reason.DRAINING : BalancePlan.Reason.LEADERS;
        for (Led segment : List.copyOf(led(node.id()))) {
          NodeRecord to = lightest(segment);
          if (to != null && moves.size() < settings.movesMax()) {
            moveLeader(segment, node.id(), to.id(), reason);
          }
        }
      }
    }
  }

  /// Threshold beyond which something moves.
  private int threshold(Map<NodeId, Integer> counts, List<NodeRecord> nodes) {
    long sum = 0;
    for (NodeRecord node : nodes) {
      sum += count(counts, node.id());
    }
    long share = sum * settings.differencePercent() / 100 / nodes.size();
    return (int) Math.max(settings.differenceMin(), share);
  }

  private boolean isEven(Map<NodeId, Integer> counts, List<NodeRecord> nodes) {
    return nodes.size() <= 1 || difference(counts, nodes) <= threshold(counts, nodes);
  }

  private int difference(Map<NodeId, Integer> counts, List<NodeRecord> nodes) {
    int least = Integer.MAX_VALUE;
    int most = 0;
    for (NodeRecord node : nodes) {
      least = Math.min(least, count(counts, node.id()));
      most = Math.max(most, count(counts, node.id()));
    }
    return most - least;
  }

  private void balanceLeaders() {
    if (isEven(leaders, leaderTakers)) {
      return;
    }
    int threshold = threshold(leaders, leaderTakers);
    while (moves.size() < settings.movesMax()
        && difference(leaders, leaderTakers) > Math.max(1, threshold / 2)
        && moveOneLeader()) {}
  }

  private boolean moveOneLeader() {
    for (NodeId from : mostLoaded(leaders, leaderTakers)) {
      Led best = null;
      NodeRecord bestTo = null;
      int bestGain = 1;
      int bestConcentration = 0;
      for (Led segment : led(from)) {
        NodeRecord to = segment.isPinned() ? null : lightest(segment);
        int gain = to == null ? 0 : count(leaders, from) - count(leaders, to.id());
        if (to == null || gain < 2 || gain < bestGain) {
          continue;
        }
        TreeMap<NodeId, Integer> ofTopic =
            topicLeaders.getOrDefault(segment.id.topic(), new TreeMap<>());
        int concentration = count(ofTopic, from) - count(ofTopic, to.id());
        if (best == null || gain > bestGain || concentration > bestConcentration) {
          best = segment;
          bestTo = to;
          bestGain = gain;
          bestConcentration = concentration;
        }
      }
      if (best != null && bestTo != null) {
        moveLeader(best, from, bestTo.id(), BalancePlan.Reason.LEADERS);
        return true;
      }
    }
    return false;
  }

  /// The replica that could best write the segment next. One that is impaired or to be spared only
  /// where the writer drains: it must get away, and nobody else has the data.
  private @Nullable NodeRecord lightest(Led segment) {
    NodeId writer = segment.last.writer().node();
    boolean isToLeave = livenessView.isDraining(writer);
    Comparator<NodeRecord> lightestFirst =
        Comparator.<NodeRecord, Boolean>comparing(node -> livenessView.isExcluded(node.id()))
            .thenComparing(node -> livenessView.isDeprioritized(node.id()))
            .thenComparing(node -> livenessView.isImpaired(node.id()))
            .thenComparingInt(node -> segment.assignment.rank(node.id()))
            .thenComparingInt(node -> leaderCounts.of(node.id(), segment.id.topic()));
    NodeRecord best = null;
    for (ReplicaId replica : segment.last.replicas()) {
      NodeRecord node = metadata.node(replica.node());
      if (node != null
          && !node.isDraining()
          && (isToLeave
              || !(livenessView.isDeprioritized(node.id()) || livenessView.isImpaired(node.id())))
          && livenessView.isGood(replica)
          && !node.id().equals(writer)
          && (best == null || lightestFirst.compare(node, best) < 0)) {
        best = node;
      }
    }
    return best;
  }

  private void moveLeader(Led segment, NodeId from, NodeId to, BalancePlan.Reason reason) {
    led(from).remove(segment);
    if (!(successors.onHandOver(segment.id, to) instanceof NextSegment next)) {
      return;
    }
    leaderCounts.move(segment.id.topic(), from, to);
    TreeMap<NodeId, Integer> ofTopic =
        topicLeaders.computeIfAbsent(segment.id.topic(), _ -> new TreeMap<>());
    ofTopic.merge(from, -1, Integer::sum);
    ofTopic.merge(to, 1, Integer::sum);
    countCopies(segment, next);
    moves.add(
        new BalancePlan.Move(
            segment.id, segment.last.id(), segment.last.writer().node(), from, to, next, reason));
  }

  private void countCopies(Led segment, NextSegment next) {
    segment.last.replicas().forEach(replica -> copies.merge(replica.node(), -1, Integer::sum));
    next.replicas().forEach(replica -> copies.merge(replica.node(), 1, Integer::sum));
  }

  private void balanceCopies() {
    if (isEven(copies, takers)) {
      return;
    }
    int threshold = threshold(copies, takers);
    indexFollowers();
    while (moves.size() < settings.movesMax()
        && difference(copies, takers) > Math.max(1, threshold / 2)
        && moveOneCopy()) {}
  }

  private boolean moveOneCopy() {
    List<NodeId> byLoad = mostLoaded(copies, takers);
    for (NodeId from : byLoad) {
      for (NodeId to : byLoad.reversed()) {
        if (count(copies, from) - count(copies, to) < 2) {
          break;
        }
        Led segment = movable(from, to);
        if (segment != null && moveCopy(segment, from, to)) {
          return true;
        }
      }
    }
    return false;
  }

  /// A segment of another writer that is on the one node and not on the other, and whose racks are
  /// no worse afterwards. A node without a rack makes them no worse.
  private @Nullable Led movable(NodeId from, NodeId to) {
    List<Led> segments = followed.getOrDefault(from, List.of());
    String rack = Objects.requireNonNull(metadata.node(to)).rack();
    if (rack != null) {
      List<Led> all = segments;
      segments =
          exchangeable.computeIfAbsent(
              new Exchange(from, rack),
              _ -> all.stream().filter(segment -> isNoWorse(segment, from, to)).toList());
    }
    for (Led segment : segments) {
      if (!tried.contains(segment.id) && !isOn(segment, to)) {
        return segment;
      }
    }
    return null;
  }

  private static boolean isOn(Led segment, NodeId node) {
    return segment.last.replicas().stream().anyMatch(replica -> replica.node().equals(node));
  }

  private boolean isNoWorse(Led segment, NodeId from, NodeId to) {
    List<NodeRecord> others = new ArrayList<>();
    for (ReplicaId replica : segment.last.replicas()) {
      NodeRecord node = metadata.node(replica.node());
      if (node != null && !node.id().equals(from)) {
        others.add(node);
      }
    }
    NodeRecord present = metadata.node(from);
    NodeRecord next = metadata.node(to);
    return present != null
        && next != null
        && RackSpread.copiesInRack(others, next) <= RackSpread.copiesInRack(others, present);
  }

  private boolean moveCopy(Led segment, NodeId from, NodeId to) {
    tried.add(segment.id);
    if (!(successors.onExchange(segment.id, from, to) instanceof NextSegment next)
        || next.replicas().stream().noneMatch(replica -> replica.node().equals(to))) {
      return false;
    }
    countCopies(segment, next);
    moves.add(
        new BalancePlan.Move(
            segment.id,
            segment.last.id(),
            segment.last.writer().node(),
            from,
            to,
            next,
            BalancePlan.Reason.COPIES));
    return true;
  }

  private List<NodeId> mostLoaded(Map<NodeId, Integer> counts, List<NodeRecord> nodes) {
    return nodes.stream()
        .map(NodeRecord::id)
        .sorted(
            Comparator.<NodeId>comparingInt(node -> -count(counts, node))
                .thenComparing(Comparator.naturalOrder()))
        .toList();
  }

  private List<Led> led(NodeId node) {
    return led.computeIfAbsent(node, _ -> new ArrayList<>());
  }

  private static int count(Map<NodeId, Integer> counts, NodeId node) {
    return counts.getOrDefault(node, 0);
  }
}
