package io.floe.gateway.group;

import io.floe.api.group.GroupAdminException;
import io.floe.api.group.GroupAdminException.Reason;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.OffsetChange;
import io.floe.api.group.OffsetReset;
import io.floe.api.group.OffsetReset.Target;
import io.floe.gateway.lag.LogRange;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Turns a request to reset a group into an offset for each partition. Does no I/O.
///
/// Errors: [GroupAdminException].
final class ResetPlan {
  private final MetadataState state;
  private final Map<String, SortedMap<Integer, Long>> committed;
  private final @Nullable ShareProgress share;
  private final SortedMap<GroupPartition, Target> targets = new TreeMap<>();

  /// @param committed the group's offsets by topic and partition
  /// @param share null unless it is a share group
  ResetPlan(
      List<OffsetReset> resets,
      Map<String, SortedMap<Integer, Long>> committed,
      @Nullable ShareProgress share,
      MetadataState state) {
    this.share = share;
    this.state = state;
    this.committed = committed;
    resets.forEach(this::add);
    if (targets.isEmpty()) {
      throw new GroupAdminException(
          Reason.NO_COMMITTED_OFFSET, "the group has no offsets; name the topics to reset");
    }
  }

  private void add(OffsetReset reset) {
    boolean isShift = reset.target() instanceof OffsetReset.Shift;
    for (String topic : reset.topic() == null ? committed.keySet() : Set.of(reset.topic())) {
      for (GroupPartition partition : select(state, topic, reset.partition())) {
        if (isShift && before(partition) == null) {
          if (reset.topic() == null) {
            continue;
          }
          throw new GroupAdminException(
              Reason.NO_COMMITTED_OFFSET, "there is no committed offset to shift in " + partition);
        }
        if (targets.put(partition, reset.target()) != null) {
          throw new GroupAdminException(
              Reason.INVALID_REQUEST, "partition " + partition + " is selected twice");
        }
      }
    }
  }

  /// One partition of a topic, or all if `index` is null.
  static List<GroupPartition> select(MetadataState state, String name, @Nullable Integer index) {
    TopicRecord topic = topic(state, name);
    int count = topic.partitions().size();
    if (index == null) {
      return IntStream.range(0, count).mapToObj(each -> new GroupPartition(name, each)).toList();
    }
    if (topic.partition(index) == null) {
      throw new GroupAdminException(
          Reason.UNKNOWN_PARTITION,
          "topic '%s' has no partition %d; its last is %d".formatted(name, index, count - 1));
    }
    return List.of(new GroupPartition(name, index));
  }

  private static TopicRecord topic(MetadataState state, String name) {
    TopicRecord topic = state.topic(name);
    if (topic == null) {
      throw new GroupAdminException(
          Reason.UNKNOWN_TOPIC, "there is no topic " + NodeGroupAdmin.quote(name));
    }
    return topic;
  }

  /// The partitions whose leaders must be asked, with the timestamps to look up.
  Map<PartitionId, Set<Long>> lookups() {
    Map<PartitionId, Set<Long>> lookups = new HashMap<>();
    targets.forEach(
        (partition, target) ->
            lookups.put(
                id(partition),
                target instanceof OffsetReset.Timestamp(long millis) ? Set.of(millis) : Set.of()));
    return lookups;
  }

  /// @param ranges the answers to [#lookups]
  List<OffsetChange> changes(Map<PartitionId, LogRange> ranges) {
    List<OffsetChange> changes = new ArrayList<>();
    targets.forEach(
        (partition, target) -> {
          LogRange range = ranges.get(id(partition));
          Long before = before(partition);
          long position = before == null ? 0 : before;
          Long found = range == null ? null : found(target, range);
          if (range == null || found == null) {
            throw new GroupAdminException(
                Reason.UNAVAILABLE, "the leader of " + partition + " did not give its offsets");
          }
          long after =
              target instanceof OffsetReset.Shift(long records)
                  ? range.clamp(range.gaps().shift(position, records))
                  : target.resolve(position, found, range.startOffset(), range.endOffset());
          long lagBefore =
              share == null
                  ? range.recordsFrom(position)
                  : share.unfinished(partition, before, range);
          changes.add(
              new OffsetChange(partition, before, after, lagBefore, range.recordsFrom(after)));
        });
    return changes;
  }

  /// The result of the target's lookup: -1 if it needs none, and null if the lookup failed.
  private static @Nullable Long found(Target target, LogRange range) {
    return target instanceof OffsetReset.Timestamp(long millis)
        ? range.found().get(millis)
        : Long.valueOf(-1);
  }

  private @Nullable Long before(GroupPartition partition) {
    Map<Integer, Long> ofTopic = committed.get(partition.topic());
    return ofTopic == null ? null : ofTopic.get(partition.index());
  }

  private PartitionId id(GroupPartition partition) {
    return new PartitionId(topic(state, partition.topic()).id(), partition.index());
  }
}
