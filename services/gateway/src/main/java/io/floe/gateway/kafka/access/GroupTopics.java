package io.floe.gateway.kafka.access;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.jspecify.annotations.Nullable;

/// Finds the topics that the messages of consumer, share and streams groups name.
public final class GroupTopics {
  private GroupTopics() {}

  static Set<String> subscribed(@Nullable List<String> subscribed) {
    return subscribed == null ? Set.of() : new LinkedHashSet<>(subscribed);
  }

  static Set<String> of(StreamsGroupHeartbeatRequestData heartbeat) {
    Set<String> topics = new LinkedHashSet<>();
    if (heartbeat.topology() != null) {
      for (var part : heartbeat.topology().subtopologies()) {
        topics.addAll(part.sourceTopics());
        topics.addAll(part.repartitionSinkTopics());
        part.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
        part.stateChangelogTopics().forEach(topic -> topics.add(topic.name()));
      }
    }
    return topics;
  }

  /// The topics that are assigned to members, or are about to be.
  public static Set<String> of(ConsumerGroupDescribeResponseData.DescribedGroup group) {
    Set<String> topics = new LinkedHashSet<>();
    for (var member : group.members()) {
      member.assignment().topicPartitions().forEach(topic -> topics.add(topic.topicName()));
      member.targetAssignment().topicPartitions().forEach(topic -> topics.add(topic.topicName()));
    }
    return topics;
  }

  public static Set<String> of(ShareGroupDescribeResponseData.DescribedGroup group) {
    Set<String> topics = new LinkedHashSet<>();
    for (var member : group.members()) {
      member.assignment().topicPartitions().forEach(topic -> topics.add(topic.topicName()));
    }
    return topics;
  }

  public static Set<String> of(StreamsGroupDescribeResponseData.DescribedGroup group) {
    Set<String> topics = new LinkedHashSet<>();
    if (group.topology() != null && group.topology().subtopologies() != null) {
      for (var part : group.topology().subtopologies()) {
        topics.addAll(part.sourceTopics());
        topics.addAll(part.repartitionSinkTopics());
        part.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
        part.stateChangelogTopics().forEach(topic -> topics.add(topic.name()));
      }
    }
    return topics;
  }
}
