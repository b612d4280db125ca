package io.floe.gateway.group;

import io.floe.api.group.GroupDescription;
import io.floe.api.group.GroupDescription.PartitionLag;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.GroupSummary;
import io.floe.api.group.Lag;
import io.floe.gateway.group.StoredGroup.Roster;
import io.floe.gateway.lag.Leaders;
import io.floe.gateway.lag.LogRange;
import io.floe.gateway.lag.Lookup;
import io.floe.gateway.lag.TopicLag;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// One measurement of the lag of some groups.
final class GroupLags {
  private final Map<String, TopicLag> topics;

  private GroupLags(Map<String, TopicLag> topics) {
    this.topics = topics;
  }

  /// Asks each leader once for all groups. Blocks.
  ///
  /// @param state with which the groups were read
  /// @param budget how long a leader may read timestamps
  static GroupLags measure(
      Collection<StoredGroup> groups, MetadataState state, Leaders leaders, Duration budget) {
    Map<String, List<Map<Integer, Long>>> commits = new HashMap<>();
    for (StoredGroup group : groups) {
      for (String topic : group.offsets().keySet()) {
        commits.computeIfAbsent(topic, _ -> new ArrayList<>()).add(group.positions(topic));
      }
    }
    Map<PartitionId, Set<Long>> keys = new HashMap<>();
    commits.forEach((name, ofGroups) -> TopicLag.requestFor(topic(state, name), ofGroups, keys));
    Map<PartitionId, LogRange> ranges = leaders.ask(Lookup.TIMESTAMP_AT_OFFSET, keys, budget);
    long nowMillis = System.currentTimeMillis();
    Map<String, TopicLag> topics = new HashMap<>();
    for (String name : commits.keySet()) {
      topics.put(name, new TopicLag(topic(state, name), ranges, nowMillis));
    }
    return new GroupLags(topics);
  }

  private static TopicRecord topic(MetadataState state, String name) {
    return Objects.requireNonNull(state.topic(name));
  }

  private TopicLag lagIn(String topic) {
    return Objects.requireNonNull(topics.get(topic));
  }

  GroupSummary summary(StoredGroup group) {
    SortedMap<String, Lag> lags = new TreeMap<>();
    ShareProgress share = group.share();
    group
        .offsets()
        .forEach(
            (topic, offsets) ->
                lags.put(
                    topic,
                    share == null ? lagIn(topic).lag(offsets) : shareLag(share, topic, offsets)));
    Roster roster = group.roster();
    return new GroupSummary(
        roster.id(),
        roster.type(),
        roster.state(),
        roster.members().size(),
        lags,
        share == null || share.hasAllTopics());
  }

  private Lag shareLag(ShareProgress share, String name, Map<Integer, Long> startOffsets) {
    TopicLag topic = lagIn(name);
    return IntStream.range(0, topic.partitionCount())
        .mapToObj(
            index -> share.lag(new GroupPartition(name, index), startOffsets.get(index), topic))
        .reduce(Lag.NONE, Lag::plus);
  }

  GroupDescription description(StoredGroup group, Predicate<GroupPartition> isStalled) {
    Roster roster = group.roster();
    ShareProgress share = group.share();
    Map<GroupPartition, String> owners = new HashMap<>();
    for (GroupDescription.Member member : roster.members()) {
      member.assignment().forEach(partition -> owners.put(partition, member.id()));
    }
    List<PartitionLag> partitions = new ArrayList<>();
    for (String name : group.offsets().keySet()) {
      TopicLag topic = lagIn(name);
      for (int index = 0; index < topic.partitionCount(); index++) {
        GroupPartition partition = new GroupPartition(name, index);
        Long committed = group.committed(partition);
        LogRange range = topic.range(index);
        partitions.add(
            new PartitionLag(
                partition,
                committed,
                range == null ? null : range.startOffset(),
                range == null ? null : range.endOffset(),
                share == null
                    ? topic.lag(index, committed)
                    : share.lag(partition, committed, topic),
                share == null ? owners.get(partition) : null,
                share == null && isStalled.test(partition)));
      }
    }
    return new GroupDescription(summary(group), roster.assignor(), roster.members(), partitions);
  }
}
