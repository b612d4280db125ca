package io.floe.gateway.group;

import io.floe.api.group.GroupPartition;
import io.floe.api.group.Lag;
import io.floe.gateway.lag.LogRange;
import io.floe.gateway.lag.TopicLag;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a share group's lag depends on, besides its start offsets.
///
/// @param finished the number of finished offsets above each start offset
/// @param unreadable the partitions whose state the share coordinator did not give
/// @param hasAllTopics false if not even the group's partitions are known
record ShareProgress(
    Map<GroupPartition, Integer> finished, Set<GroupPartition> unreadable, boolean hasAllTopics) {
  static final ShareProgress NONE = new ShareProgress(Map.of(), Set.of(), true);
  static final ShareProgress UNKNOWN = new ShareProgress(Map.of(), Set.of(), false);

  boolean isComplete() {
    return hasAllTopics && unreadable.isEmpty();
  }

  /// @param startOffset null if the group has none in this partition, and so does not read it
  Lag lag(GroupPartition partition, @Nullable Long startOffset, TopicLag topic) {
    if (!hasAllTopics || unreadable.contains(partition)) {
      return Lag.UNKNOWN;
    }
    if (startOffset == null) {
      return Lag.NONE;
    }
    LogRange range = topic.range(partition.index());
    Lag fromStart = topic.lag(partition.index(), startOffset);
    if (range == null || fromStart.equals(Lag.NONE)) {
      return fromStart;
    }
    long records = unfinished(partition, startOffset, range);
    return records == 0 ? Lag.NONE : new Lag(records, fromStart.millis());
  }

  /// An upper bound while retention has passed the start offset, because the summary of a state
  /// does not say which offsets are finished.
  long unfinished(GroupPartition partition, @Nullable Long startOffset, LogRange range) {
    return startOffset == null
        ? 0
        : Math.clamp(
            range.endOffset() - startOffset - finished.getOrDefault(partition, 0),
            0,
            range.recordsFrom(startOffset));
  }
}
