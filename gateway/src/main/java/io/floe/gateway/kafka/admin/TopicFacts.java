package io.floe.gateway.kafka.admin;

import io.floe.api.admin.AdminConfigs;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the metadata knows of a topic and Kafka's protocol has no field for. Shown as configs of
/// the topic, so that every admin client can see it.
///
/// @param name of the config; `floe.` sets it apart from Kafka's own
public record TopicFacts(String name, String value, String describe) {

  static final String REPLICAS_NOT_A_NUMBER =
      AdminConfigs.REPLICAS_WISHED + " can only be set, and to a whole number";
  static final String DAMAGE_IS_READ_ONLY =
      AdminConfigs.DAMAGED_SEGMENTS + " is read-only: it can only be set to the value that it has";

  boolean isReadOnly() {
    return !name.equals(AdminConfigs.REPLICAS_WISHED);
  }

  /// What [AdminConfigs#REPLICAS_WISHED] is set to; null when that is no number.
  static @Nullable Integer replicas(@Nullable String value) {
    try {
      return value == null ? null : Integer.valueOf(value.strip());
    } catch (NumberFormatException e) {
      return null;
    }
  }

  static List<TopicFacts> of(TopicRecord topic) {
    return List.of(
        new TopicFacts(
            AdminConfigs.REPLICAS_WISHED,
            Integer.toString(topic.replicationFactor()),
            "Copies that each partition is to have; the partitions themselves say how many there"
                + " are. Can be changed: the copies follow in the background."),
        new TopicFacts(
            AdminConfigs.DAMAGED_SEGMENTS,
            damagedSegments(topic),
            "Segments in which acknowledged records cannot be read on any copy. Reads there fail,"
                + " all others are served; `floe inspect segment` says which offsets."));
  }

  /// The value of [AdminConfigs#DAMAGED_SEGMENTS].
  static String damagedSegments(TopicRecord topic) {
    return String.join("; ", damaged(topic));
  }

  /// At most so many are named: the protocol has no strings above 32,767 bytes.
  private static final int DAMAGED_MAX = 200;

  private static List<String> damaged(TopicRecord topic) {
    List<String> damaged = new ArrayList<>();
    for (PartitionRecord partition : topic.partitions()) {
      for (SegmentRecord segment : partition.chain()) {
        if (segment.state() instanceof SegmentState.Sealed sealed && sealed.damaged()) {
          damaged.add(
              "partition "
                  + partition.index()
                  + " segment "
                  + segment.id()
                  + " within offsets "
                  + segment.baseOffset()
                  + " to "
                  + (sealed.endOffset() - 1));
        }
      }
    }
    return damaged.size() <= DAMAGED_MAX
        ? damaged
        : Stream.concat(
                damaged.stream().limit(DAMAGED_MAX),
                Stream.of("and " + (damaged.size() - DAMAGED_MAX) + " more"))
            .toList();
  }
}
