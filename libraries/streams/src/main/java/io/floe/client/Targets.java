package io.floe.client;

import io.floe.client.ProducerException.Reason;
import io.floe.model.Partitioner;
import io.floe.model.batch.BatchHeader;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Chooses the partition of each record of a producer, and the size of its batches.
///
/// Thread-safety: none; belongs to one stage.
final class Targets {
  /// The partitioning state of one topic.
  static final class Target {
    TopicsSnapshot seen;
    TopicInfo topic;

    /// Bytes of records at which a batch is closed.
    int batchBytesMax;

    /// The sticky partition: records without a key go here until its batch closes, so they fill
    /// whole batches.
    int sticky;

    Target(TopicsSnapshot seen, TopicInfo topic, int batchBytesMax) {
      this.seen = seen;
      this.topic = topic;
      this.batchBytesMax = batchBytesMax;
      // Producers must not all start with the same partition.
      this.sticky = ThreadLocalRandom.current().nextInt(topic.partitions());
    }
  }

  private final LogClient log;
  private final ProducerSettings<?, ?> settings;
  private final Map<String, Target> targets = new HashMap<>();

  Targets(LogClient log, ProducerSettings<?, ?> settings) {
    this.log = log;
    this.settings = settings;
  }

  @SuppressWarnings("ReferenceEquality") // Each version is one object.
  Target of(String topic) {
    TopicsSnapshot metadata = log.topics();
    Target target = targets.get(topic);
    if (target == null || target.seen != metadata) {
      TopicInfo record = metadata.topic(topic);
      if (record == null) {
        throw new ProducerException(Reason.UNKNOWN_PARTITION, topic, -1, "there is no such topic");
      }
      int batchBytesMax =
          Math.min(
              settings.batchBytesMax(), recordBytesThatFit(metadata.batchBytesMax(record.id())));
      if (target == null) {
        target = new Target(metadata, record, batchBytesMax);
        targets.put(topic, target);
      } else {
        target.seen = metadata;
        target.topic = record;
        target.batchBytesMax = batchBytesMax;
      }
    }
    return target;
  }

  /// The record bytes that always fit in a batch of `batchBytes`. Compression expands
  /// incompressible data by much less than this margin.
  private static int recordBytesThatFit(int batchBytes) {
    return batchBytes - BatchHeader.SIZE_BYTES - batchBytes / 64;
  }

  static int partitionOf(Target target, ProducerRecord<?, ?> record, byte @Nullable [] key) {
    int partitions = target.topic.partitions();
    Integer requested = record.partition();
    if (requested != null) {
      if (requested >= partitions) {
        throw new ProducerException(
            Reason.UNKNOWN_PARTITION,
            record.topic(),
            requested,
            "the topic has " + partitions + " partitions");
      }
      return requested;
    }
    return key == null ? target.sticky % partitions : Partitioner.partitionOf(key, partitions);
  }

  /// A batch was closed. If that was the sticky partition, the next one takes its place.
  void closed(TopicPartition partition) {
    Target target = targets.get(partition.topic());
    if (target != null) {
      int partitions = target.topic.partitions();
      if (target.sticky % partitions == partition.partition()) {
        target.sticky = (target.sticky + 1) % partitions;
      }
    }
  }
}
