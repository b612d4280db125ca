package io.floe.gateway.kafka.share;

import io.floe.api.log.MetadataView;
import io.floe.api.security.Audit;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.group.ShareGroupRules;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.PartitionId;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.Resource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;

/// DescribeShareGroupOffsets, AlterShareGroupOffsets and DeleteShareGroupOffsets. The coordinator
/// gets only the topics that the request may use.
///
/// Thread-safety: any thread; nothing blocks.
public final class ShareOffsetRequests {
  private static final Errors TOPIC_DENIED = Errors.TOPIC_AUTHORIZATION_FAILED;
  private static final long NO_OFFSET = -1;

  private final MetadataView log;
  private final ConsumerGroups groups;
  private final Audit audit;

  public ShareOffsetRequests(MetadataView log, ConsumerGroups groups, Audit audit) {
    this.log = log;
    this.groups = groups;
    this.audit = audit;
  }

  public void describe(Call<DescribeShareGroupOffsetsRequest> call) {
    call.answerWhenAll(
        call.request().data().groups().stream().map(group -> describe(call, group)).toList(),
        all ->
            new DescribeShareGroupOffsetsResponse(
                new DescribeShareGroupOffsetsResponseData().setGroups(all)));
  }

  private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describe(
      Call<?> call, DescribeShareGroupOffsetsRequestGroup group) {
    ApiError refusal =
        call.rights().mayUseGroup(group.groupId())
            ? ShareGroupRules.refusal(log.metadata(), null)
            : new ApiError(Errors.GROUP_AUTHORIZATION_FAILED);
    if (refusal != null) {
      return CompletableFuture.completedFuture(failed(group, refusal));
    }
    return (group.topics() == null ? describeAll(call, group) : describeNamed(call, group))
        .thenApply(this::withoutGaps)
        .exceptionally(failure -> failed(group, ApiError.fromThrowable(failure)));
  }

  /// Kafka's coordinator takes every offset that is not finished for a record.
  private DescribeShareGroupOffsetsResponseGroup withoutGaps(
      DescribeShareGroupOffsetsResponseGroup group) {
    for (var topic : group.topics()) {
      for (var partition : topic.partitions()) {
        if (partition.lag() > 0) {
          var id = new PartitionId(Topology.topicId(topic.topicId()), partition.partitionIndex());
          long start = partition.startOffset();
          long outside = OffsetGaps.of(log.metadata().partition(id)).count(start, Long.MAX_VALUE);
          // Unknown if it is negative: release 0.3.0 counted part of a gap as finished.
          partition.setLag(Math.max(-1, partition.lag() - (Long.MAX_VALUE - start - outside)));
        }
      }
    }
    return group;
  }

  private static DescribeShareGroupOffsetsResponseGroup failed(
      DescribeShareGroupOffsetsRequestGroup group, ApiError error) {
    return new DescribeShareGroupOffsetsResponseGroup()
        .setGroupId(group.groupId())
        .setErrorCode(error.error().code())
        .setErrorMessage(error.messageWithFallback());
  }

  private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describeAll(
      Call<?> call, DescribeShareGroupOffsetsRequestGroup group) {
    return groups
        .service()
        .describeShareGroupAllOffsets(call.context(), group)
        .thenApply(
            found ->
                found.setTopics(
                    found.topics().stream()
                        .filter(topic -> call.rights().seesTopic(topic.topicName()))
                        .toList()));
  }

  /// A share coordinator would take a partition that does not exist for a lag of its metadata.
  private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describeNamed(
      Call<?> call, DescribeShareGroupOffsetsRequestGroup group) {
    var known = new DescribeShareGroupOffsetsRequestGroup().setGroupId(group.groupId());
    List<DescribeShareGroupOffsetsResponseTopic> others = new ArrayList<>();
    for (var topic : group.topics()) {
      Errors error = call.rights().mayUseTopic(topic.topicName()) ? Errors.NONE : TOPIC_DENIED;
      TopicRecord record = error == Errors.NONE ? log.metadata().topic(topic.topicName()) : null;
      var existing = new DescribeShareGroupOffsetsRequestTopic().setTopicName(topic.topicName());
      var other =
          new DescribeShareGroupOffsetsResponseTopic()
              .setTopicName(topic.topicName())
              .setTopicId(record == null ? Uuid.ZERO_UUID : Topology.uuid(record.id()));
      for (int index : new LinkedHashSet<>(topic.partitions())) {
        if (record != null && record.partition(index) != null) {
          existing.partitions().add(index);
        } else {
          other
              .partitions()
              .add(
                  new DescribeShareGroupOffsetsResponsePartition()
                      .setPartitionIndex(index)
                      .setStartOffset(NO_OFFSET)
                      .setErrorCode(error.code())
                      .setErrorMessage(error == Errors.NONE ? null : error.message()));
        }
      }
      if (!existing.partitions().isEmpty()) {
        known.topics().add(existing);
      }
      if (!other.partitions().isEmpty()) {
        others.add(other);
      }
    }
    return groups
        .service()
        .describeShareGroupOffsets(call.context(), known)
        .thenApply(
            found ->
                found.errorCode() == Errors.NONE.code()
                    ? found.setTopics(
                        Stream.concat(found.topics().stream(), others.stream()).toList())
                    : found);
  }

  public void alter(Call<AlterShareGroupOffsetsRequest> call) {
    AlterShareGroupOffsetsRequestData request = call.request().data();
    var permitted = new AlterShareGroupOffsetsRequestData().setGroupId(request.groupId());
    var response = new AlterShareGroupOffsetsResponse.Builder();
    for (var topic : request.topics()) {
      boolean isAllowed = call.rights().mayUseTopic(topic.topicName());
      TopicRecord record = isAllowed ? log.metadata().topic(topic.topicName()) : null;
      var kept = new AlterShareGroupOffsetsRequestTopic().setTopicName(topic.topicName());
      for (var partition : topic.partitions()) {
        int index = partition.partitionIndex();
        if (record != null && record.partition(index) != null) {
          kept.partitions().add(partition);
        } else {
          Errors error = isAllowed ? Errors.UNKNOWN_TOPIC_OR_PARTITION : TOPIC_DENIED;
          Map<String, Uuid> ids =
              record == null ? Map.of() : Map.of(record.name(), Topology.uuid(record.id()));
          response.addPartition(topic.topicName(), index, ids, new ApiError(error));
        }
      }
      if (!kept.partitions().isEmpty()) {
        permitted.topics().add(kept);
      }
    }
    List<String> names = permitted.topics().stream().map(topic -> topic.topicName()).toList();
    ApiError refusal = ShareGroupRules.refusal(log.metadata(), names);
    if (refusal != null) {
      call.refuse(refusal.exception());
      return;
    }
    if (names.isEmpty() && !request.topics().isEmpty()) {
      call.answer(response.build());
      return;
    }
    call.answerWhen(
        groups
            .alterShareOffsets(call.context(), permitted)
            .thenApply(
                data -> {
                  audit(
                      call,
                      "reset-offsets",
                      request.groupId(),
                      new AlterShareGroupOffsetsResponse(data),
                      names);
                  return data;
                }),
        data -> {
          if (data.errorCode() != Errors.NONE.code()) {
            return new AlterShareGroupOffsetsResponse(data);
          }
          Map<String, Uuid> ids = new HashMap<>();
          data.responses().forEach(topic -> ids.put(topic.topicName(), topic.topicId()));
          return response.merge(data, ids).build();
        });
  }

  public void delete(Call<DeleteShareGroupOffsetsRequest> call) {
    DeleteShareGroupOffsetsRequestData request = call.request().data();
    ApiError refusal = ShareGroupRules.refusal(log.metadata(), null);
    if (refusal != null) {
      call.refuse(refusal.exception());
      return;
    }
    var permitted = new DeleteShareGroupOffsetsRequestData().setGroupId(request.groupId());
    List<DeleteShareGroupOffsetsResponseTopic> denied = new ArrayList<>();
    for (var topic : request.topics()) {
      if (call.rights().mayUseTopic(topic.topicName())) {
        permitted.topics().add(topic);
      } else {
        denied.add(
            new DeleteShareGroupOffsetsResponseTopic()
                .setTopicName(topic.topicName())
                .setErrorCode(TOPIC_DENIED.code())
                .setErrorMessage(TOPIC_DENIED.message()));
      }
    }
    List<String> names = permitted.topics().stream().map(topic -> topic.topicName()).toList();
    call.answerWhen(
        groups
            .service()
            .deleteShareGroupOffsets(call.context(), permitted)
            .thenApply(
                data -> {
                  audit(
                      call,
                      "delete-offsets",
                      request.groupId(),
                      new DeleteShareGroupOffsetsResponse(data),
                      names);
                  return data;
                }),
        data ->
            new DeleteShareGroupOffsetsResponse(
                data.errorCode() == Errors.NONE.code()
                    ? data.setResponses(
                        Stream.concat(denied.stream(), data.responses().stream()).toList())
                    : data));
  }

  private void audit(
      Call<?> call,
      String operation,
      String group,
      AbstractResponse response,
      List<String> topics) {
    boolean isDone = Set.of(Errors.NONE).containsAll(response.errorCounts().keySet());
    if (!topics.isEmpty()) {
      audit.change(
          call.caller(), operation, Resource.group(group), isDone, String.join(",", topics));
    }
  }
}
