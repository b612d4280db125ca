package io.floe.gateway.lag;

import io.floe.api.group.Lag;
import io.floe.model.PartitionId;
import io.floe.model.metadata.TopicRecord;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The lag of groups in one topic, computed from the answers of its leaders.
///
/// A group lags in every partition of the topic, also where it has committed nothing. The lag from
/// the log start is computed once, so that each group costs only as much as it has commits.
/// Committed offsets are passed as maps by partition index.
public final class TopicLag {
  /// Stands for a partition without a commit: a leader clamps it to the log start.
  private static final long START = 0;

  private final TopicRecord topic;
  private final Map<PartitionId, LogRange> ranges;
  private final long nowMillis;
  private final List<Lag> fromStart;
  private final @Nullable Long recordsFromStart;

  /// The partitions by the age of their first record; unknown ages come first.
  private final List<Integer> oldestFirst;

  /// @param ranges the answers to [#requestFor]
  public TopicLag(TopicRecord topic, Map<PartitionId, LogRange> ranges, long nowMillis) {
    this.topic = topic;
    this.ranges = ranges;
    this.nowMillis = nowMillis;
    int count = topic.partitions().size();
    fromStart = IntStream.range(0, count).mapToObj(index -> lag(index, null)).toList();
    recordsFromStart = fromStart.stream().reduce(Lag.NONE, Lag::plus).records();
    Function<Integer, @Nullable Long> age = index -> fromStart.get(index).millis();
    oldestFirst =
        IntStream.range(0, count)
            .boxed()
            .sorted(Comparator.comparing(age, Comparator.nullsFirst(Comparator.reverseOrder())))
            .toList();
  }

  /// Adds to `keys` the offsets whose timestamps these groups need.
  public static void requestFor(
      TopicRecord topic, Collection<Map<Integer, Long>> groups, Map<PartitionId, Set<Long>> keys) {
    int[] commits = new int[topic.partitions().size()];
    List<Set<Long>> offsets =
        IntStream.range(0, commits.length).<Set<Long>>mapToObj(_ -> new HashSet<>()).toList();
    for (Map<Integer, Long> committed : groups) {
      committed.forEach(
          (index, offset) -> {
            commits[index]++;
            offsets.get(index).add(offset);
          });
    }
    for (int index = 0; index < commits.length; index++) {
      if (commits[index] < groups.size()) {
        offsets.get(index).add(START);
      }
      keys.put(new PartitionId(topic.id(), index), offsets.get(index));
    }
  }

  public int partitionCount() {
    return topic.partitions().size();
  }

  /// Null if the partition's leader did not answer.
  public @Nullable LogRange range(int index) {
    return ranges.get(new PartitionId(topic.id(), index));
  }

  /// A group's lag in one partition.
  public Lag lag(int index, @Nullable Long committed) {
    LogRange range = range(index);
    if (range == null) {
      return Lag.UNKNOWN;
    }
    long offset = committed == null ? START : committed;
    long records = range.recordsFrom(offset);
    if (records == 0) {
      return Lag.NONE;
    }
    Long timestamp = range.found().get(offset);
    if (timestamp != null && timestamp == Lookup.NO_RECORD) {
      return Lag.NONE;
    }
    return new Lag(
        records, timestamp == null ? null : Long.valueOf(Math.max(0, nowMillis - timestamp)));
  }

  /// A group's lag in the whole topic.
  public Lag lag(Map<Integer, Long> committed) {
    if (recordsFromStart == null) {
      return Lag.UNKNOWN;
    }
    Lag ofCommitted = Lag.NONE;
    long otherRecords = recordsFromStart;
    for (Map.Entry<Integer, Long> commit : committed.entrySet()) {
      ofCommitted = ofCommitted.plus(lag(commit.getKey(), commit.getValue()));
      otherRecords -= Objects.requireNonNull(fromStart.get(commit.getKey()).records());
    }
    for (int index : oldestFirst) {
      if (!committed.containsKey(index)) {
        return ofCommitted.plus(new Lag(otherRecords, fromStart.get(index).millis()));
      }
    }
    return ofCommitted;
  }
}
