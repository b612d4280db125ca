package io.floe.actors.partition;

import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;

/// What a topic's configuration means for the writer of one of its partitions.
///
/// @param segmentBytes a segment is rolled when it holds so many bytes
/// @param segmentAge a segment with records is rolled when it is that old
/// @param segmentRecords a segment is rolled when it holds so many records
/// @param isWriterRotated whether a full segment's successor is written by the next live node
/// @param isSyncedLater whether the next segment is; the open one stays as it was begun
record PartitionSettings(
    long segmentBytes,
    Duration segmentAge,
    long segmentRecords,
    boolean isWriterRotated,
    boolean isSyncedLater) {
  /// Without a bound on records, with a writer that stays.
  PartitionSettings(long segmentBytes, Duration segmentAge) {
    this(segmentBytes, segmentAge, Long.MAX_VALUE, false, false);
  }

  PartitionSettings {
    if (segmentBytes < 1 || segmentRecords < 1 || segmentAge.isNegative() || segmentAge.isZero()) {
      throw new IllegalArgumentException(
          "segment bytes "
              + segmentBytes
              + ", segment age "
              + segmentAge
              + ", segment records "
              + segmentRecords);
    }
  }

  static PartitionSettings of(TopicRecord topic) {
    return new PartitionSettings(
        number(topic, TopicConfigs.SEGMENT_BYTES),
        Duration.ofMillis(number(topic, TopicConfigs.SEGMENT_MS)),
        number(topic, TopicConfigs.FLOE_SEGMENT_RECORDS),
        topic.config(TopicConfigs.FLOE_WRITER_ROTATION).equals(TopicConfigs.AT_EACH_ROLL),
        topic.isSyncedLater());
  }

  private static long number(TopicRecord topic, TopicConfig config) {
    return Long.parseLong(topic.configs().getOrDefault(config.name(), config.defaultValue()));
  }
}
