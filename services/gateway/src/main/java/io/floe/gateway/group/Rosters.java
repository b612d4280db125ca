package io.floe.gateway.group;

import io.floe.api.group.GroupDescription.Member;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.GroupSummary;
import io.floe.gateway.group.StoredGroup.Roster;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.types.SchemaException;
import org.jspecify.annotations.Nullable;

/// Converts Kafka's descriptions of classic, consumer, streams and share groups to one form.
final class Rosters {
  private Rosters() {}

  static Roster of(DescribeGroupsResponseData.DescribedGroup group, MetadataState state) {
    // Other protocols, such as that of Kafka Connect, assign other things than partitions.
    boolean hasConsumers = group.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE);
    List<Member> members = new ArrayList<>();
    for (var member : group.members()) {
      SortedSet<GroupPartition> assigned = new TreeSet<>();
      if (hasConsumers) {
        for (TopicPartition each : assignment(member.memberAssignment())) {
          addExisting(assigned, each.topic(), List.of(each.partition()), state);
        }
      }
      members.add(
          new Member(
              member.memberId(),
              member.groupInstanceId(),
              member.clientId(),
              member.clientHost(),
              assigned));
    }
    return roster(
        group.groupId(),
        "classic",
        group.groupState(),
        group.protocolData(),
        members,
        hasConsumers || members.isEmpty() ? subscriptions(group) : null);
  }

  /// The bytes come from a client, and are empty during a rebalance.
  private static List<TopicPartition> assignment(byte[] bytes) {
    try {
      return ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(bytes)).partitions();
    } catch (SchemaException _) {
      return List.of();
    }
  }

  /// Null if they cannot be read, as during a rebalance.
  private static @Nullable Set<String> subscriptions(
      DescribeGroupsResponseData.DescribedGroup group) {
    Set<String> topics = new HashSet<>();
    try {
      for (var member : group.members()) {
        topics.addAll(
            ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(member.memberMetadata()))
                .topics());
      }
      return topics;
    } catch (SchemaException _) {
      return null;
    }
  }

  static Roster of(ConsumerGroupDescribeResponseData.DescribedGroup group, MetadataState state) {
    List<Member> members = new ArrayList<>();
    Set<String> subscriptions = new HashSet<>();
    for (var member : group.members()) {
      SortedSet<GroupPartition> assigned = new TreeSet<>();
      for (var topic : member.assignment().topicPartitions()) {
        addExisting(assigned, topic.topicName(), topic.partitions(), state);
      }
      subscriptions.addAll(member.subscribedTopicNames());
      // The topics that a regular expression matches appear only here.
      member
          .targetAssignment()
          .topicPartitions()
          .forEach(each -> subscriptions.add(each.topicName()));
      members.add(
          new Member(
              member.memberId(),
              member.instanceId(),
              member.clientId(),
              member.clientHost(),
              assigned));
    }
    return roster(
        group.groupId(),
        "consumer",
        group.groupState(),
        group.assignorName(),
        members,
        subscriptions);
  }

  static Roster of(StreamsGroupDescribeResponseData.DescribedGroup group, MetadataState state) {
    Map<String, List<String>> sources = sourcesBySubtopology(group.topology());
    List<Member> members = new ArrayList<>();
    for (var member : group.members()) {
      SortedSet<GroupPartition> assigned = new TreeSet<>();
      for (var tasks : member.assignment().activeTasks()) {
        // Task N reads partition N of each source topic that has so many.
        for (String topic : sources.getOrDefault(tasks.subtopologyId(), List.of())) {
          addExisting(assigned, topic, tasks.partitions(), state);
        }
      }
      members.add(
          new Member(
              member.memberId(),
              member.instanceId(),
              member.clientId(),
              member.clientHost(),
              assigned));
    }
    return roster(
        group.groupId(),
        "streams",
        group.groupState(),
        "",
        members,
        members.isEmpty() ? Set.of() : null);
  }

  static Roster of(ShareGroupDescribeResponseData.DescribedGroup group, MetadataState state) {
    List<Member> members = new ArrayList<>();
    Set<String> subscriptions = new HashSet<>();
    for (var member : group.members()) {
      subscriptions.addAll(member.subscribedTopicNames());
      SortedSet<GroupPartition> assigned = new TreeSet<>();
      for (var topic : member.assignment().topicPartitions()) {
        addExisting(assigned, topic.topicName(), topic.partitions(), state);
      }
      members.add(
          new Member(member.memberId(), null, member.clientId(), member.clientHost(), assigned));
    }
    return roster(
        group.groupId(),
        GroupSummary.SHARE,
        group.groupState(),
        group.assignorName(),
        members,
        subscriptions);
  }

  private static Map<String, List<String>> sourcesBySubtopology(
      StreamsGroupDescribeResponseData.@Nullable Topology topology) {
    Map<String, List<String>> sources = new HashMap<>();
    if (topology != null && topology.subtopologies() != null) {
      for (var subtopology : topology.subtopologies()) {
        List<String> topics = new ArrayList<>(subtopology.sourceTopics());
        subtopology.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
        sources.put(subtopology.subtopologyId(), topics);
      }
    }
    return sources;
  }

  private static void addExisting(
      Set<GroupPartition> assigned, String name, Collection<Integer> indexes, MetadataState state) {
    TopicRecord topic = state.topic(name);
    for (int index : indexes) {
      if (topic != null && topic.partition(index) != null) {
        assigned.add(new GroupPartition(name, index));
      }
    }
  }

  private static Roster roster(
      String id,
      String type,
      String state,
      String assignor,
      List<Member> members,
      @Nullable Set<String> subscriptions) {
    members.sort(Comparator.comparing(Member::id));
    return new Roster(
        id, type, state, assignor.isEmpty() ? null : assignor, members, subscriptions);
  }
}
