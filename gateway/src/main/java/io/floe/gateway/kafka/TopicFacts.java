package io.floe.gateway.kafka;

import io.floe.consensus.metadata.core.PartitionRecord;
import io.floe.consensus.metadata.core.SegmentRecord;
import io.floe.consensus.metadata.core.SegmentState;
import io.floe.consensus.metadata.core.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the metadata knows of a topic and Kafka's protocol has no field for. Shown as configs of
/// the topic, so that every admin client can see it.
///
/// @param name of the config; `floe.` sets it apart from Kafka's own
public record TopicFacts(String name, String value, String describe) {
  /// How many copies each partition is to have. There may be fewer: as many as there are nodes. The
  /// only one that can be set; it has no default to go back to.
  public static final String REPLICAS_WISHED = "floe.replicas.wished";

  /// Segments with acknowledged records that cannot be read, separated by `;`.
  public static final String DAMAGED_SEGMENTS = "floe.damaged.segments";

  static final String REPLICAS_NOT_A_NUMBER =
      REPLICAS_WISHED + " can only be set, and to a whole number";
  static final String DAMAGE_IS_READ_ONLY =
      DAMAGED_SEGMENTS + " is read-only: it can only be set to the value that it has";

  boolean isReadOnly() {
    return !name.equals(REPLICAS_WISHED);
  }

  /// What [#REPLICAS_WISHED] is set to; null when that is no number.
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
            REPLICAS_WISHED,
            Integer.toString(topic.replicationFactor()),
            "Copies that each partition is to have; the partitions themselves say how many there"
                + " are. Can be changed: the copies follow in the background."),
        new TopicFacts(
            DAMAGED_SEGMENTS,
            damagedSegments(topic),
            "Segments in which acknowledged records cannot be read on any copy. Reads there fail,"
                + " all others are served; `floe inspect segment` says which offsets."));
  }

  /// The value of [#DAMAGED_SEGMENTS].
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
