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
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The store's writes, and its use of the disk as of the last [#refresh].
///
/// Thread-safety: any thread.
public final class StoreMetrics implements MetricSource {
  private final SegmentStore store;
  private final Supplier<MetadataState> metadata;
  private volatile @Nullable Usage usage;

  /// Topics are known by id, so that a re-created one does not show the size of its predecessor.
  private record Usage(long freeBytes, long sizeBytes, Map<TopicId, Long> topicBytes) {}

  public StoreMetrics(SegmentStore store, Supplier<MetadataState> metadata) {
    this.store = store;
    this.metadata = metadata;
  }

  /// Measures the disk and every replica. Blocks.
  public void refresh() {
    try {
      usage =
          new Usage(
              store.usableBytes(),
              Files.getFileStore(store.directory()).getTotalSpace(),
              topicBytes());
    } catch (IOException e) {
      usage = null;
      throw new UncheckedIOException(e);
    }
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
    sink.histogram(Metric.STORE_SYNC_DURATION_SECONDS, statistics.syncDurations());

    Usage measured = usage;
    if (measured == null) {
      return;
    }
    sink.value(Metric.DISK_FREE_BYTES, (double) measured.freeBytes());
    sink.value(Metric.DISK_SIZE_BYTES, (double) measured.sizeBytes());
    for (TopicRecord topic : metadata.get().topics()) {
      Long sizeBytes = measured.topicBytes().get(topic.id());
      if (sizeBytes != null) {
        sink.value(Metric.TOPIC_SIZE_BYTES, sizeBytes.doubleValue(), topic.name());
      }
    }
  }
}
