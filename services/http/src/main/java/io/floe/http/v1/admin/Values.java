package io.floe.http.v1.admin;

import io.floe.api.admin.PartitionName;
import io.floe.api.admin.SegmentView;
import io.floe.http.rest.Call;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Problem;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Reads and writes the values that several routes have in common.
final class Values {
  private Values() {}

  static NodeId node(JsonBody value) {
    return new NodeId(value.integer(0, Integer.MAX_VALUE));
  }

  static List<NodeId> nodes(JsonBody value) {
    return value.elements(MetadataLimits.NODES_MAX).stream().map(Values::node).toList();
  }

  static @Nullable SegmentId optionalSegment(JsonBody value) {
    return value.isPresent() ? new SegmentId(value.number(1, Long.MAX_VALUE)) : null;
  }

  static @Nullable Integer optionalFactor(JsonBody value) {
    return value.isPresent() ? value.integer(1, MetadataLimits.REPLICATION_FACTOR_MAX) : null;
  }

  /// The partition that the path names.
  static PartitionRecord partition(Call call, TopicRecord topic) {
    return partition(topic, (int) call.pathNumber("partition", 0, Integer.MAX_VALUE));
  }

  static PartitionRecord partition(TopicRecord topic, int index) {
    PartitionRecord partition = topic.partition(index);
    if (partition == null) {
      throw Problem.unknown("partition", new PartitionName(topic.name(), index));
    }
    return partition;
  }

  static List<Integer> ids(Collection<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).toList();
  }

  static String counted(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  /// Orders partitions by topic and number, as a key for [Page#byName].
  static String cursor(String topic, int partition) {
    // A comma sorts before every character of a topic's name.
    return topic + "," + String.format(Locale.ROOT, "%05d", partition);
  }

  static SegmentView segments(Call call) {
    return new SegmentView(call.metadata(), call.node().log()::isLive);
  }

  /// Where a partition's newest segments are listed.
  static String segmentsUrl(String topic, int partition) {
    return "/v1/topics/" + topic + "/segments?partition=" + partition + "&order=newest";
  }
}
