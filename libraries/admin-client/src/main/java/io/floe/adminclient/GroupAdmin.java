package io.floe.adminclient;

import io.floe.adminclient.ConsumeOptions.Start;
import io.floe.adminclient.RemoteException.Kind;
import io.floe.model.metadata.OffsetGaps;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberAssignment;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupSubtopologyDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;

/// Consumer groups of a running cluster, for tools.
///
/// Thread-safety: any thread. Errors: every method throws [RemoteException] and nothing else.
public final class GroupAdmin {
  private static final Comparator<TopicPartition> ORDER =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

  private final Map<String, Object> common;
  private final Admin admin;

  GroupAdmin(Map<String, Object> common, Admin admin) {
    this.common = common;
    this.admin = admin;
  }

  /// Every group, in name order.
  public List<GroupSummary> list() {
    return RemoteFailures.await("list groups", admin.listGroups().all()).stream()
        .map(GroupAdmin::line)
        .sorted(Comparator.comparing(GroupSummary::group))
        .toList();
  }

  private static GroupSummary line(GroupListing group) {
    return new GroupSummary(
        group.groupId(),
        group.type().map(type -> type.toString().toLowerCase(Locale.ROOT)).orElse("unknown"),
        group.groupState().map(Object::toString).orElse("Unknown"));
  }

  /// Whether a share group has this id. The other methods do not cover share groups, apart from
  /// [#list] and [#delete].
  ///
  /// @param action for the message of a failure, such as `reset group g`
  public boolean isShareGroup(String action, String group) {
    try {
      RemoteFailures.await(
          action, admin.describeShareGroups(List.of(group)).describedGroups().get(group));
      return true;
    } catch (RemoteException e) {
      if (isNoSuchGroup(e)
          || e.kind() == Kind.UNSUPPORTED
          || e.getCause() instanceof InvalidGroupIdException) {
        return false;
      }
      // The group exists, and a member reads a topic that this user may not describe.
      if (e.getCause() instanceof TopicAuthorizationException) {
        return true;
      }
      throw e;
    }
  }

  /// A group with its members and its lag.
  public GroupDescription describe(String group) {
    String action = "describe group " + group;
    try {
      return describe(
          action,
          RemoteFailures.await(
              action, admin.describeConsumerGroups(List.of(group)).describedGroups().get(group)));
    } catch (RemoteException e) {
      if (!isNoSuchGroup(e)) {
        throw e;
      }
      // Groups of Kafka Streams answer to a request of their own only.
      return describeStreams(action, group, e);
    }
  }

  private static boolean isNoSuchGroup(RemoteException failure) {
    return failure.getCause() instanceof GroupIdNotFoundException;
  }

  private GroupDescription describe(String action, ConsumerGroupDescription found) {
    Map<TopicPartition, String> readers = new HashMap<>();
    List<GroupDescription.Member> members = new ArrayList<>();
    for (MemberDescription member : found.members()) {
      Set<TopicPartition> assigned = member.assignment().topicPartitions();
      assigned.forEach(partition -> readers.put(partition, member.consumerId()));
      members.add(
          new GroupDescription.Member(
              member.consumerId(),
              member.groupInstanceId().orElse(null),
              member.clientId(),
              member.host(),
              names(assigned)));
    }
    members.sort(Comparator.comparing(GroupDescription.Member::memberId));
    return new GroupDescription(
        found.groupId(),
        found.type().toString().toLowerCase(Locale.ROOT),
        found.groupState().toString(),
        found.coordinator().id(),
        found.partitionAssignor(),
        members,
        progress(action, committed(action, found.groupId()), readers));
  }

  /// @param notFound what to throw when it is no group of Kafka Streams either
  private GroupDescription describeStreams(String action, String group, RemoteException notFound) {
    StreamsGroupDescription found;
    try {
      found =
          RemoteFailures.await(
              action, admin.describeStreamsGroups(List.of(group)).describedGroups().get(group));
    } catch (RemoteException e) {
      throw isNoSuchGroup(e) ? notFound : e;
    }
    Map<String, Set<TopicPartition>> sources = sources(action, found);
    Map<TopicPartition, String> readers = new HashMap<>();
    List<GroupDescription.Member> members = new ArrayList<>();
    for (StreamsGroupMemberDescription member : found.members()) {
      Set<TopicPartition> assigned = new HashSet<>();
      for (StreamsGroupMemberAssignment.TaskIds tasks : member.assignment().activeTasks()) {
        sources.getOrDefault(tasks.subtopologyId(), Set.of()).stream()
            .filter(partition -> tasks.partitions().contains(partition.partition()))
            .forEach(assigned::add);
      }
      assigned.forEach(partition -> readers.put(partition, member.memberId()));
      members.add(
          new GroupDescription.Member(
              member.memberId(),
              member.instanceId().orElse(null),
              member.clientId(),
              member.clientHost(),
              names(assigned)));
    }
    members.sort(Comparator.comparing(GroupDescription.Member::memberId));
    return new GroupDescription(
        group,
        "streams",
        found.groupState().toString(),
        found.coordinator().id(),
        "",
        members,
        progress(action, committed(action, group), readers));
  }

  /// By subtopology the partitions that its tasks read: task number N reads partition N of each
  /// source topic that has so many.
  private Map<String, Set<TopicPartition>> sources(String action, StreamsGroupDescription group) {
    Map<String, Set<TopicPartition>> sources = new HashMap<>();
    for (StreamsGroupSubtopologyDescription part : group.subtopologies()) {
      Set<String> topics = new HashSet<>(part.sourceTopics());
      topics.addAll(part.repartitionSourceTopics().keySet());
      sources.put(part.subtopologyId(), existingPartitions(action, topics));
    }
    return sources;
  }

  /// All partitions of those topics that exist. A group may wait for a topic to be created, or have
  /// offsets for one that was just deleted.
  private Set<TopicPartition> existingPartitions(String action, Set<String> topics) {
    Set<TopicPartition> partitions = new HashSet<>();
    for (var topic : admin.describeTopics(topics).topicNameValues().entrySet()) {
      try {
        RemoteFailures.await(action, topic.getValue())
            .partitions()
            .forEach(each -> partitions.add(new TopicPartition(topic.getKey(), each.partition())));
      } catch (RemoteException e) {
        if (e.kind() != Kind.UNKNOWN_TOPIC) {
          throw e;
        }
      }
    }
    return partitions;
  }

  private static List<String> names(Set<TopicPartition> partitions) {
    return partitions.stream().sorted(ORDER).map(TopicPartition::toString).toList();
  }

  private Map<TopicPartition, Long> committed(String action, String group) {
    Map<TopicPartition, Long> committed = new TreeMap<>(ORDER);
    RemoteFailures.await(
            action, admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
        .forEach(
            (partition, offset) -> {
              if (offset != null) {
                committed.put(partition, offset.offset());
              }
            });
    return committed;
  }

  private List<GroupDescription.Progress> progress(
      String action, Map<TopicPartition, Long> committed, Map<TopicPartition, String> readers) {
    Set<TopicPartition> partitions = new HashSet<>(committed.keySet());
    partitions.addAll(readers.keySet());
    // Records also wait in partitions that have neither a committed offset nor a member.
    partitions.addAll(
        existingPartitions(
            action, partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet())));
    Map<TopicPartition, ListOffsetsResultInfo> starts =
        TopicAdmin.knownOffsets(admin, action, partitions, OffsetSpec.earliest());
    Map<TopicPartition, ListOffsetsResultInfo> ends =
        TopicAdmin.knownOffsets(admin, action, starts.keySet(), OffsetSpec.latest());
    Map<TopicPartition, Long> unread = new HashMap<>();
    ends.forEach(
        (partition, end) -> {
          long start = RemoteFailures.present(action, starts.get(partition)).offset();
          long next = Math.max(committed.getOrDefault(partition, start), start);
          if (next < end.offset()) {
            unread.put(partition, next);
          }
        });
    Map<TopicPartition, Long> endOffsets = new HashMap<>();
    ends.forEach((partition, end) -> endOffsets.put(partition, end.offset()));
    UnreadRecords records = UnreadRecords.find(common, unread, endOffsets);
    unread.keySet().removeAll(records.finished());
    Map<TopicPartition, Long> times = records.timestamps();
    Map<TopicPartition, Long> lags = lags(unread, endOffsets);
    long now = System.currentTimeMillis();
    List<GroupDescription.Progress> progress = new ArrayList<>();
    for (TopicPartition partition : partitions.stream().sorted(ORDER).toList()) {
      ListOffsetsResultInfo start = starts.get(partition);
      ListOffsetsResultInfo end = ends.get(partition);
      Long next = unread.get(partition);
      Long time = times.get(partition);
      progress.add(
          new GroupDescription.Progress(
              partition.topic(),
              partition.partition(),
              committed.getOrDefault(partition, -1L),
              start == null ? -1 : start.offset(),
              end == null ? -1 : end.offset(),
              end == null ? -1 : lags.getOrDefault(partition, 0L),
              end != null && next == null ? 0 : time == null ? -1 : Math.max(0, now - time),
              readers.get(partition)));
    }
    return progress;
  }

  /// The offsets from each position to its partition's end, without gaps.
  private Map<TopicPartition, Long> lags(
      Map<TopicPartition, Long> positions, Map<TopicPartition, Long> ends) {
    SegmentAdmin segments = new SegmentAdmin(new TunnelClient(admin));
    Map<String, Map<Integer, OffsetGaps>> gaps = new HashMap<>();
    Map<TopicPartition, Long> lags = new HashMap<>();
    positions.forEach(
        (partition, position) ->
            lags.put(
                partition,
                gaps.computeIfAbsent(partition.topic(), segments::gaps)
                    .getOrDefault(partition.partition(), OffsetGaps.NONE)
                    .count(position, ends.getOrDefault(partition, position))));
    return lags;
  }

  /// Moves the committed offsets of a group without members. An offset outside the log becomes the
  /// log's start or end.
  ///
  /// @param partitions of the topic; empty for all
  /// @param isDryRun whether only to say what would be done
  /// @return what was done, in partition order
  public List<GroupReset> reset(
      String group, String topic, Set<Integer> partitions, Start to, boolean isDryRun) {
    String action = "reset group " + group;
    Map<Integer, Long> offsets = new LogOffsets(admin).resolve(action, topic, partitions, to);
    Map<TopicPartition, Long> before = committed(action, group);
    Map<TopicPartition, OffsetAndMetadata> after = new HashMap<>();
    List<GroupReset> resets = new ArrayList<>();
    for (Map.Entry<Integer, Long> each : offsets.entrySet()) {
      TopicPartition partition = new TopicPartition(topic, each.getKey());
      long offset = each.getValue();
      after.put(partition, new OffsetAndMetadata(offset));
      resets.add(
          new GroupReset(
              topic, partition.partition(), before.getOrDefault(partition, -1L), offset));
    }
    if (!isDryRun) {
      RemoteFailures.await(action, admin.alterConsumerGroupOffsets(group, after).all());
    }
    return resets;
  }

  /// Deletes a group without members, with its offsets.
  public void delete(String group) {
    RemoteFailures.await(
        "delete group " + group,
        admin.deleteConsumerGroups(List.of(group)).deletedGroups().get(group));
  }

  /// Forgets the offsets that a group committed for a topic that no member reads.
  public void deleteOffsets(String group, @Nullable String topic) {
    String action = "delete offsets of group " + group;
    Set<TopicPartition> partitions = new HashSet<>(committed(action, group).keySet());
    partitions.removeIf(partition -> topic != null && !partition.topic().equals(topic));
    if (partitions.isEmpty()) {
      if (topic != null) {
        // The offsets of a topic that the user may not see are left out; this fails for one.
        var _ = existingPartitions(action, Set.of(topic));
      }
      throw new RemoteException(
          action + ": it has committed nothing for " + topic, Kind.UNKNOWN_TOPIC);
    }
    RemoteFailures.await(action, admin.deleteConsumerGroupOffsets(group, partitions).all());
  }
}
