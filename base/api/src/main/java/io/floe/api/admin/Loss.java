package io.floe.api.admin;

import io.floe.api.admin.TopicSegments.Replica;
import io.floe.api.admin.TopicSegments.Segment;
import io.floe.model.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What an operator has to give up of one partition if some nodes never return.
///
/// @param sealed the segments of which no replica is left, for [Admin#giveUp]
/// @param open the segment for [Admin#forceSeal]; null if the partition can be written
/// @param nodes that never return
public record Loss(
    PartitionName partition, List<Segment> sealed, @Nullable Segment open, Set<NodeId> nodes) {

  /// What is lost with these nodes; null if nothing is.
  ///
  /// @param chain segments of one partition, in offset order
  public static @Nullable Loss with(Set<NodeId> nodes, String topic, List<Segment> chain) {
    List<Segment> lost = chain.stream().filter(segment -> segment.isLostWith(nodes)).toList();
    if (lost.isEmpty()) {
      return null;
    }
    Segment last = lost.get(lost.size() - 1);
    return new Loss(
        new PartitionName(topic, last.partition()),
        lost.stream().filter(Segment::isSealed).toList(),
        last.isSealed() ? null : last,
        nodes);
  }

  /// A partition's open segment, whether it needs force or not, and what else is lost with the
  /// nodes that it misses.
  ///
  /// @param chain not empty
  public static Loss ofOpenSegment(String topic, List<Segment> chain) {
    Segment open = chain.get(chain.size() - 1);
    // Not the nodes of lost stores: they may have another one by now, which is only down.
    Set<NodeId> nodes = new TreeSet<>();
    open.missing().stream()
        .filter(replica -> replica.status() == Replica.Status.DOWN)
        .forEach(replica -> nodes.add(replica.node()));
    Loss loss = with(nodes, topic, chain);
    return new Loss(
        new PartitionName(topic, open.partition()),
        loss == null ? List.of() : loss.sealed(),
        open,
        nodes);
  }
}
