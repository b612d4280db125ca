package io.floe.actors.metrics;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreStatistics;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/// The store's writes, and the size of each topic in it as of the last [#refresh].
///
/// Thread-safety: any thread.
public final class StoreMetrics implements MetricSource {
  private final SegmentStore store;
  private final Supplier<MetadataState> metadata;

  /// Topics are known by id, so that a re-created one does not show the size of its predecessor.
  private volatile Map<TopicId, Long> usage = Map.of();

  public StoreMetrics(SegmentStore store, Supplier<MetadataState> metadata) {
    this.store = store;
    this.metadata = metadata;
  }

  /// Measures every replica. Blocks.
  public void refresh() {
    usage = topicBytes();
  }

  private Map<TopicId, Long> topicBytes() {
    Map<SegmentId, Long> segmentBytes = store.sizes();
    Map<TopicId, Long> topicBytes = new HashMap<>();
    for (TopicRecord topic : metadata.get().topics()) {
      long sizeBytes = 0;
      for (PartitionRecord partition : topic.partitions()) {
        for (SegmentRecord segment : partition.chain()) {
          sizeBytes += segmentBytes.getOrDefault(segment.id(), 0L);
        }
      }
      topicBytes.put(topic.id(), sizeBytes);
    }
    return topicBytes;
  }

  @Override
  public void collect(MetricSink sink) {
    StoreStatistics statistics = store.statistics();
    sink.value(Metric.STORE_WRITTEN_BYTES_TOTAL, (double) statistics.writtenBytes());
    sink.value(Metric.STORE_INFLIGHT_BYTES, (double) statistics.inflightBytes());
    sink.histogram(Metric.STORE_QUEUE_DURATION_SECONDS, statistics.commits().queued());
    sink.histogram(Metric.STORE_WRITE_DURATION_SECONDS, statistics.commits().written());
    sink.histogram(Metric.STORE_SYNC_DURATION_SECONDS, statistics.commits().synced());

    Map<TopicId, Long> measured = usage;
    for (TopicRecord topic : metadata.get().topics()) {
      Long sizeBytes = measured.get(topic.id());
      if (sizeBytes != null) {
        sink.value(Metric.TOPIC_SIZE_BYTES, sizeBytes.doubleValue(), topic.name());
      }
    }
  }
}
