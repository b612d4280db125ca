package io.floe.gateway.kafka.admin;

import io.floe.consensus.placement.LivenessView;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import java.util.stream.Collectors;

/// The segments of a topic, as lines; see [ClusterFacts].
///
/// ```
/// { segment TAB partition TAB id TAB epoch TAB base TAB end or -1 TAB state TAB writer TAB
///   replicas, separated by commas, '(lost)' or '(down)' behind those that are TAB ack quorum LF
/// | gap TAB partition TAB id TAB from TAB to TAB reason LF
/// | omitted TAB partition TAB number of older segments LF }…
/// ```
final class SegmentFacts {
  /// Newest segments of each partition that are shown; the answer stays below some megabytes.
  private static final int SEGMENTS_MAX = 1_000;

  private SegmentFacts() {}

  static String of(TopicRecord topic, LivenessView livenessView) {
    StringBuilder text = new StringBuilder();
    for (PartitionRecord partition : topic.partitions()) {
      int from = Math.max(0, partition.chain().size() - SEGMENTS_MAX);
      if (from > 0) {
        text.append("omitted\t").append(partition.index()).append('\t').append(from).append('\n');
      }
      for (SegmentRecord segment : partition.chain().subList(from, partition.chain().size())) {
        append(text, partition.index(), segment, livenessView);
      }
      for (ForcedGap gap : partition.gaps()) {
        text.append(
            String.join(
                "\t",
                "gap",
                Integer.toString(partition.index()),
                gap.segment().toString(),
                Long.toString(gap.fromOffset()),
                Long.toString(gap.toOffset()),
                gap.reason().replaceAll("[\\t\\n\\r]", " ")));
        text.append('\n');
      }
    }
    return text.toString();
  }

  private static void append(
      StringBuilder text, int partition, SegmentRecord segment, LivenessView livenessView) {
    List<ReplicaId> replicas = segment.replicas();
    long end = -1;
    String state;
    switch (segment.state()) {
      case SegmentState.Open _ -> state = "open";
      case SegmentState.Sealing sealing ->
          state = "sealing by " + sealing.sealer() + ", attempt " + sealing.attempt();
      case SegmentState.Sealed sealed -> {
        state = sealed.damaged() ? "sealed, damaged" : "sealed";
        end = sealed.endOffset();
        replicas = sealed.replicas();
      }
    }
    text.append(
        String.join(
            "\t",
            "segment",
            Integer.toString(partition),
            segment.id().toString(),
            Integer.toString(segment.epoch()),
            Long.toString(segment.baseOffset()),
            Long.toString(end),
            state,
            segment.writer().node().toString(),
            replicas.stream()
                .map(replica -> replica.node() + mark(replica, livenessView))
                .collect(Collectors.joining(",")),
            Integer.toString(segment.ackQuorum())));
    text.append('\n');
  }

  private static String mark(ReplicaId replica, LivenessView livenessView) {
    if (!livenessView.isRegistered(replica)) {
      return "(lost)";
    }
    return livenessView.isLive(replica.node()) ? "" : "(down)";
  }
}
