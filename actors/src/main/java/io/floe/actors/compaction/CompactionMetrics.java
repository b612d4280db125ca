package io.floe.actors.compaction;

import io.floe.api.admin.PartitionCompaction;
import io.floe.api.admin.PartitionCompaction.State;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.consensus.compaction.CompactionPolicy;
import io.floe.consensus.compaction.PassResult;
import io.floe.model.PartitionId;
import io.floe.model.metadata.CompactionState.Pass;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The metrics of compaction in the partitions that this node leads.
///
/// Thread-safety: any thread.
public final class CompactionMetrics implements MetricSource {
  private final CompactionMonitor monitor;
  private final Supplier<MetadataState> metadata;
  private final WriterId self;

  public CompactionMetrics(
      CompactionMonitor monitor, Supplier<MetadataState> metadata, WriterId self) {
    this.monitor = monitor;
    this.metadata = metadata;
    this.self = self;
  }

  @Override
  public void collect(MetricSink sink) {
    Map<PartitionId, PartitionCompaction> statuses = new HashMap<>();
    monitor.partitions().forEach(each -> statuses.put(each.id(), each.status()));
    MetadataState state = metadata.get();
    for (TopicRecord topic : state.topics()) {
      if (CompactionPolicy.applies(state, topic)) {
        collect(sink, topic, statuses);
      }
    }
    count(sink, "queued", statuses.values(), each -> each == State.QUEUED);
    count(sink, "running", statuses.values(), State::isRunning);
    count(sink, "blocked", statuses.values(), each -> each == State.BLOCKED);
    for (PassResult.Kind kind : PassResult.Kind.values()) {
      String result = kind.name().toLowerCase(Locale.ROOT);
      sink.value(Metric.COMPACTION_PASSES_TOTAL, (double) monitor.passes(kind), result);
    }
    sink.value(Metric.COMPACTION_READ_BYTES_TOTAL, (double) monitor.readBytes());
    sink.value(Metric.COMPACTION_WRITTEN_BYTES_TOTAL, (double) monitor.writtenBytes());
    sink.value(Metric.COMPACTION_RECLAIMED_BYTES_TOTAL, (double) monitor.removedBytes());
  }

  private void collect(
      MetricSink sink, TopicRecord topic, Map<PartitionId, PartitionCompaction> statuses) {
    List<PartitionRecord> led =
        topic.partitions().stream().filter(each -> each.last().writer().equals(self)).toList();
    if (led.isEmpty()) {
      return;
    }
    // A partition without a status has no dirty segment.
    List<PartitionCompaction> checked =
        led.stream()
            .map(each -> statuses.get(new PartitionId(topic.id(), each.index())))
            .filter(Objects::nonNull)
            .toList();
    String name = topic.name();
    sink.value(
        Metric.TOPIC_COMPACTION_DIRTY_RATIO,
        checked.stream().mapToDouble(PartitionCompaction::dirtyRatio).max().orElse(0),
        name);
    sink.value(
        Metric.TOPIC_COMPACTION_DIRTY_BYTES,
        (double) checked.stream().mapToLong(PartitionCompaction::dirtyBytes).sum(),
        name);
    List<Pass> passes =
        led.stream().map(each -> each.compaction().lastPass()).filter(Objects::nonNull).toList();
    passes.stream()
        .mapToLong(Pass::finishedMillis)
        .max()
        .ifPresent(
            millis ->
                sink.value(
                    Metric.TOPIC_COMPACTION_LAST_PASS_TIMESTAMP_SECONDS, millis / 1e3, name));
    passes.stream()
        .mapToLong(Pass::durationMillis)
        .max()
        .ifPresent(
            millis ->
                sink.value(Metric.TOPIC_COMPACTION_LAST_PASS_DURATION_SECONDS, millis / 1e3, name));
  }

  private static void count(
      MetricSink sink, String label, Collection<PartitionCompaction> all, Predicate<State> counts) {
    long count = all.stream().map(PartitionCompaction::state).filter(counts).count();
    sink.value(Metric.COMPACTION_PARTITIONS, (double) count, label);
  }
}
