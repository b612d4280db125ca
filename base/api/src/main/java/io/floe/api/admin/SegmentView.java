package io.floe.api.admin;

import io.floe.api.admin.TopicSegments.Gap;
import io.floe.api.admin.TopicSegments.Replica;
import io.floe.api.admin.TopicSegments.Segment;
import io.floe.api.admin.TopicSegments.State;
import io.floe.model.NodeId;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Describes segments with the status of their replicas, as one node sees them.
public record SegmentView(MetadataState metadata, Predicate<NodeId> isLive) {

  /// The newest segments of each partition.
  public TopicSegments newest(TopicRecord topic, int segmentsMax) {
    List<Segment> segments = new ArrayList<>();
    List<Gap> gaps = new ArrayList<>();
    Map<Integer, Integer> omitted = new TreeMap<>();
    for (PartitionRecord partition : topic.partitions()) {
      int index = partition.index();
      int from = Math.max(0, partition.chain().size() - segmentsMax);
      if (from > 0) {
        omitted.put(index, from);
      }
      for (SegmentRecord segment : partition.chain().subList(from, partition.chain().size())) {
        segments.add(segment(index, segment));
      }
      for (ForcedGap gap : partition.gaps()) {
        gaps.add(new Gap(index, gap.segment(), gap.fromOffset(), gap.toOffset(), gap.reason()));
      }
    }
    return new TopicSegments(topic.name(), segments, gaps, omitted);
  }

  /// All segments of a partition, in offset order.
  public List<Segment> chain(PartitionRecord partition) {
    return partition.chain().stream().map(each -> segment(partition.index(), each)).toList();
  }

  public Segment segment(int partition, SegmentRecord segment) {
    State state = new State.Open();
    long endOffset = -1;
    if (segment.state() instanceof SegmentState.Sealing sealing) {
      state = new State.Sealing(sealing.sealer(), sealing.attempt());
    } else if (segment.state() instanceof SegmentState.Sealed sealed) {
      state = new State.Sealed(sealed.damaged());
      endOffset = sealed.endOffset();
    }
    return new Segment(
        partition,
        segment.id(),
        segment.epoch(),
        segment.baseOffset(),
        endOffset,
        state,
        segment.writer().node(),
        segment.holders().stream()
            .map(replica -> new Replica(replica.node(), status(replica)))
            .toList(),
        segment.ackQuorum(),
        segment.isRewritten());
  }

  private Replica.Status status(ReplicaId replica) {
    NodeRecord node = metadata.node(replica.node());
    if (node == null || !node.replica().equals(replica)) {
      return Replica.Status.LOST;
    }
    return isLive.test(replica.node()) ? Replica.Status.LIVE : Replica.Status.DOWN;
  }
}
