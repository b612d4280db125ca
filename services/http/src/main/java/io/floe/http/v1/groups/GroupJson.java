package io.floe.http.v1.groups;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.floe.api.group.GroupDescription;
import io.floe.api.group.GroupDescription.PartitionLag;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.GroupSetting;
import io.floe.api.group.GroupSummary;
import io.floe.api.group.Lag;
import io.floe.api.group.OffsetChange;
import io.floe.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The bodies of the responses about groups, as the OpenAPI document describes them.
public final class GroupJson {
  private GroupJson() {}

  record Summary(
      String id,
      String type,
      String state,
      int coordinator,
      int memberCount,
      int topicCount,
      @Nullable Long lagRecords,
      @Nullable Double lagSeconds) {
    static Summary of(GroupSummary group, Lag lag, NodeId coordinator) {
      return new Summary(
          group.id(),
          group.type(),
          group.state(),
          coordinator.value(),
          group.memberCount(),
          group.lagByTopic().size(),
          lag.records(),
          lag.seconds());
    }
  }

  public record Group(
      String id,
      String type,
      String state,
      int coordinator,
      @Nullable String assignor,
      @Nullable Long lagRecords,
      @Nullable Double lagSeconds,
      List<Member> members,
      List<Topic> topics,
      List<String> authorizedOperations) {
    static Group of(
        GroupDescription description, NodeId coordinator, List<String> authorizedOperations) {
      GroupSummary group = description.summary();
      Map<String, List<Integer>> partitions =
          byTopic(description.partitions().stream().map(PartitionLag::partition).toList());
      List<Topic> topics = new ArrayList<>();
      group
          .lagByTopic()
          .forEach(
              (topic, lag) -> {
                int count = partitions.getOrDefault(topic, List.of()).size();
                topics.add(new Topic(topic, count, lag.records(), lag.seconds()));
              });
      Lag lag = group.lag();
      return new Group(
          group.id(),
          group.type(),
          group.state(),
          coordinator.value(),
          description.assignor(),
          lag.records(),
          lag.seconds(),
          description.members().stream().map(Member::of).toList(),
          topics,
          authorizedOperations);
    }
  }

  public record Topic(
      String topic, int partitionCount, @Nullable Long lagRecords, @Nullable Double lagSeconds) {}

  public record Member(
      String id,
      @Nullable String instanceId,
      String clientId,
      String host,
      List<Assignment> assignment) {
    static Member of(GroupDescription.Member member) {
      return new Member(
          member.id(),
          member.instanceId(),
          member.clientId(),
          member.host(),
          byTopic(member.assignment()).entrySet().stream()
              .map(topic -> new Assignment(topic.getKey(), topic.getValue()))
              .toList());
    }
  }

  public record Assignment(String topic, List<Integer> partitions) {}

  /// A group's position in a partition.
  ///
  /// @param queue null unless the group is a share group
  public record Offset(
      String topic,
      int partition,
      @Nullable Long committedOffset,
      @Nullable Long startOffset,
      @Nullable Long endOffset,
      @Nullable Long lagRecords,
      @Nullable Double lagSeconds,
      @Nullable String memberId,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable QueueJson queue) {
    static Offset of(PartitionLag row, @Nullable QueueJson queue) {
      return new Offset(
          row.partition().topic(),
          row.partition().index(),
          row.committedOffset(),
          row.startOffset(),
          row.endOffset(),
          row.lag().records(),
          row.lag().seconds(),
          row.memberId(),
          queue);
    }
  }

  public record Settings(String group, List<Setting> configs) {}

  public record Setting(
      String name,
      @Nullable String value,
      @Nullable String defaultValue,
      boolean set,
      String type,
      String description) {
    static Setting of(GroupSetting setting) {
      return new Setting(
          setting.name(),
          setting.value(),
          setting.defaultValue(),
          setting.isSet(),
          setting.type(),
          setting.description());
    }
  }

  public record Changes(String group, boolean dryRun, List<Change> offsets) {
    static Changes of(String group, boolean isDryRun, List<OffsetChange> changes) {
      return new Changes(group, isDryRun, changes.stream().map(Change::of).toList());
    }
  }

  public record Change(
      String topic,
      int partition,
      @Nullable Long before,
      @Nullable Long after,
      @Nullable Long lagRecordsBefore,
      @Nullable Long lagRecordsAfter) {
    static Change of(OffsetChange change) {
      return new Change(
          change.partition().topic(),
          change.partition().index(),
          change.before(),
          change.after(),
          change.lagRecordsBefore(),
          change.lagRecordsAfter());
    }
  }

  private static Map<String, List<Integer>> byTopic(Collection<GroupPartition> partitions) {
    Map<String, List<Integer>> indexes = new TreeMap<>();
    for (GroupPartition partition : partitions) {
      indexes.computeIfAbsent(partition.topic(), _ -> new ArrayList<>()).add(partition.index());
    }
    return indexes;
  }
}
