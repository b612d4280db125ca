package io.floe.consensus.replication.core.lifecycle;

import io.floe.model.metadata.TableConfigs;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.MirrorLimits;

/// The topic settings that apply to the writer of a partition.
///
/// @param segmentBytes the size at which a segment is rolled
/// @param segmentAgeMillis the time after its first record at which a segment is rolled
/// @param segmentRecords the record count at which a segment is rolled
/// @param isWriterRotated whether the next live node writes the successor of a full segment
/// @param isSyncedLater whether new segments acknowledge before the sync; the open one is unchanged
/// @param hasTable whether an open segment that is synced later must take no more records
/// @param hasStoreTransit whether followers in other racks download their batches
public record PartitionSettings(
    long segmentBytes,
    long segmentAgeMillis,
    long segmentRecords,
    boolean isWriterRotated,
    boolean isSyncedLater,
    boolean hasTable,
    boolean hasStoreTransit) {
  /// Settings without a record limit or writer rotation.
  public PartitionSettings(long segmentBytes, long segmentAgeMillis) {
    this(segmentBytes, segmentAgeMillis, Long.MAX_VALUE, false, false, false, false);
  }

  public PartitionSettings {
    if (segmentBytes < 1 || segmentRecords < 1 || segmentAgeMillis < 1) {
      throw new IllegalArgumentException(
          "segment bytes "
              + segmentBytes
              + ", segment age "
              + segmentAgeMillis
              + ", segment records "
              + segmentRecords);
    }
  }

  public static PartitionSettings of(TopicRecord topic) {
    return new PartitionSettings(
        topic.number(TopicConfigs.SEGMENT_BYTES),
        Math.max(TopicConfigs.SEGMENT_AGE_MILLIS_MIN, topic.number(TopicConfigs.SEGMENT_MS)),
        // Only a mirror's empty batches can reach this bound.
        Math.min(MirrorLimits.SPAN_MAX, topic.number(TopicConfigs.FLOE_SEGMENT_RECORDS)),
        topic.config(TopicConfigs.FLOE_WRITER_ROTATION).equals(TopicConfigs.AT_EACH_ROLL),
        topic.isSyncedLater(),
        TableConfigs.mode(topic) != null,
        topic.hasStoreTransit());
  }
}
