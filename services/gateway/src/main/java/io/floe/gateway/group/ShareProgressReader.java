package io.floe.gateway.group;

import io.floe.api.group.GroupPartition;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryResult;
import org.jspecify.annotations.Nullable;

/// Reads how far share groups are, which the share coordinators store.
///
/// The group coordinator names a group's partitions. Their states are then read directly, because
/// its response has no start offset for a partition whose leader is down.
///
/// Thread-safety: any thread that may block.
final class ShareProgressReader {
  /// Acknowledgements need the same coordinators and the same calls between nodes.
  private static final int GROUPS_AT_ONCE = 8;

  private final ConsumerGroups groups;

  ShareProgressReader(ConsumerGroups groups) {
    this.groups = groups;
  }

  /// The share groups among these with their progress, by id. What is not read within the budget
  /// stays unknown.
  Map<String, StoredGroup> read(List<StoredGroup> all, MetadataState state, Duration budget) {
    long deadlineNanos = System.nanoTime() + budget.toNanos();
    Map<String, StoredGroup> read = new HashMap<>();
    all.stream()
        .filter(group -> group.share() != null)
        .gather(Gatherers.mapConcurrent(GROUPS_AT_ONCE, group -> read(group, state, deadlineNanos)))
        .forEach(group -> read.put(group.roster().id(), group));
    return read;
  }

  StoredGroup read(StoredGroup group, MetadataState state, long deadlineNanos) {
    String id = group.roster().id();
    DescribeShareGroupOffsetsResponseGroup listed = await(() -> partitions(id), deadlineNanos);
    if (listed == null || listed.errorCode() != Errors.NONE.code()) {
      return group;
    }
    SortedMap<String, SortedMap<Integer, Long>> offsets = new TreeMap<>();
    group.offsets().keySet().forEach(assigned -> offsets.put(assigned, new TreeMap<>()));
    Map<Uuid, String> names = new HashMap<>();
    Set<GroupPartition> unreadable = new HashSet<>();
    var request = new ReadShareGroupStateSummaryRequestData().setGroupId(id);
    for (var ofTopic : listed.topics()) {
      TopicRecord topic = state.topic(ofTopic.topicName());
      if (topic == null || !MetadataImages.uuid(topic.id()).equals(ofTopic.topicId())) {
        continue;
      }
      List<ReadShareGroupStateSummaryRequestData.PartitionData> partitions = new ArrayList<>();
      for (var partition : ofTopic.partitions()) {
        int index = partition.partitionIndex();
        if (topic.partition(index) != null) {
          unreadable.add(new GroupPartition(topic.name(), index));
          partitions.add(
              new ReadShareGroupStateSummaryRequestData.PartitionData().setPartition(index));
        }
      }
      names.put(ofTopic.topicId(), topic.name());
      offsets.put(topic.name(), new TreeMap<>());
      request
          .topics()
          .add(
              new ReadShareGroupStateSummaryRequestData.ReadStateSummaryData()
                  .setTopicId(ofTopic.topicId())
                  .setPartitions(partitions));
    }
    Map<GroupPartition, Integer> finished = new HashMap<>();
    ReadShareGroupStateSummaryResult states =
        unreadable.isEmpty() ? null : await(() -> summaries(request), deadlineNanos);
    if (states != null) {
      for (var ofTopic : states.topicsData()) {
        String name = Objects.requireNonNull(names.get(ofTopic.topicId()));
        for (var summary : ofTopic.partitions()) {
          GroupPartition partition = new GroupPartition(name, summary.partition());
          if (summary.errorCode() == Errors.NONE.code()
              && unreadable.remove(partition)
              && summary.startOffset() >= 0) {
            Objects.requireNonNull(offsets.get(name)).put(partition.index(), summary.startOffset());
            finished.put(partition, Math.max(0, summary.deliveryCompleteCount()));
          }
        }
      }
    }
    return new StoredGroup(group.roster(), offsets, new ShareProgress(finished, unreadable, true));
  }

  private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> partitions(String id) {
    return groups
        .service()
        .describeShareGroupAllOffsets(
            GroupReader.context(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS),
            new DescribeShareGroupOffsetsRequestGroup().setGroupId(id).setTopics(null));
  }

  private CompletableFuture<ReadShareGroupStateSummaryResult> summaries(
      ReadShareGroupStateSummaryRequestData request) {
    return groups.persister().readSummary(ReadShareGroupStateSummaryParameters.from(request));
  }

  /// Null if the request fails or is late. It is not sent after the deadline.
  private static <T> @Nullable T await(Supplier<CompletableFuture<T>> request, long deadlineNanos) {
    long leftNanos = deadlineNanos - System.nanoTime();
    return leftNanos <= 0
        ? null
        : request
            .get()
            .exceptionally(_ -> null)
            .completeOnTimeout(null, leftNanos, TimeUnit.NANOSECONDS)
            .join();
  }
}
