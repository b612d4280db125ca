package io.floe.gateway.kafka.group;

import io.floe.api.log.MetadataView;
import io.floe.api.security.Audit;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetDeleteResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

/// OffsetCommit, TxnOffsetCommit, OffsetFetch and OffsetDelete. The coordinator knows topics by
/// name, and gets only those that the request may use.
///
/// Thread-safety: any thread; nothing blocks.
public final class GroupOffsetRequests {
  private final MetadataView log;
  private final ConsumerGroups groups;
  private final Audit audit;

  public GroupOffsetRequests(MetadataView log, ConsumerGroups groups, Audit audit) {
    this.log = log;
    this.groups = groups;
    this.audit = audit;
  }

  public void commit(Call<OffsetCommitRequest> call) {
    boolean isById = OffsetCommitResponse.useTopicIds(call.version());
    MetadataState state = log.metadata();
    OffsetCommitResponse.Builder response = OffsetCommitResponse.newBuilder(isById);
    OffsetCommitRequestData named = call.request().data().duplicate();
    named.topics().clear();
    for (OffsetCommitRequestTopic topic : call.request().data().topics()) {
      TopicRecord record = isById ? state.topic(Topology.topicId(topic.topicId())) : null;
      Errors error = problem(call, isById, topic.name(), record);
      if (error != Errors.NONE) {
        response.addPartitions(
            topic.topicId(),
            topic.name(),
            topic.partitions(),
            OffsetCommitRequestPartition::partitionIndex,
            error);
      } else {
        named.topics().add(record == null ? topic : topic.duplicate().setName(record.name()));
      }
    }
    if (named.topics().isEmpty()) {
      call.answer(response.build());
      return;
    }
    call.answerWhen(
        groups.commit(call.context(), named),
        committed -> {
          if (isById) {
            committed.topics().forEach(topic -> topic.setTopicId(idOf(state, topic.name())));
          }
          return response.merge(committed).build();
        });
  }

  public void commitInTransaction(Call<TxnOffsetCommitRequest> call) {
    TxnOffsetCommitResponse.Builder response = TxnOffsetCommitResponse.newBuilder(false);
    TxnOffsetCommitRequestData permitted = call.request().data().duplicate();
    permitted.topics().clear();
    for (var topic : call.request().data().topics()) {
      if (call.rights().mayUseTopic(topic.name())) {
        permitted.topics().add(topic);
      } else {
        response.addPartitions(
            topic.topicId(),
            topic.name(),
            topic.partitions(),
            partition -> partition.partitionIndex(),
            Errors.TOPIC_AUTHORIZATION_FAILED);
      }
    }
    call.answerWhen(
        groups.transactional().commit(call.context(), permitted),
        committed -> forVersion(response.merge(committed).build(), call.version()));
  }

  /// Producers that send versions 0 and 1 take a loading coordinator for a fatal error
  /// (KAFKA-7296).
  private static TxnOffsetCommitResponse forVersion(TxnOffsetCommitResponse response, int version) {
    for (var topic : response.data().topics()) {
      for (var partition : topic.partitions()) {
        if (version < 2 && partition.errorCode() == Errors.COORDINATOR_LOAD_IN_PROGRESS.code()) {
          partition.setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code());
        }
      }
    }
    return response;
  }

  /// @param byId the topic that the request names by its id, if it exists
  private static Errors problem(
      Call<?> call, boolean isById, String name, @Nullable TopicRecord byId) {
    if (isById && byId == null) {
      return Errors.UNKNOWN_TOPIC_ID;
    }
    return call.rights().mayUseTopic(byId == null ? name : byId.name())
        ? Errors.NONE
        : Errors.TOPIC_AUTHORIZATION_FAILED;
  }

  public void fetch(Call<OffsetFetchRequest> call) {

    List<CompletableFuture<OffsetFetchResponseGroup>> found = new ArrayList<>();
    for (OffsetFetchRequestGroup group : call.request().groups()) {
      found.add(
          call.rights().mayUseGroup(group.groupId())
              ? fetch(call, group)
              : CompletableFuture.completedFuture(
                  OffsetFetchResponse.groupError(
                      group, Errors.GROUP_AUTHORIZATION_FAILED, call.version())));
    }
    call.answerWhen(
        CompletableFuture.allOf(found.toArray(CompletableFuture[]::new))
            .thenApply(_ -> found.stream().map(CompletableFuture::join).toList()),
        all -> new OffsetFetchResponse.Builder(all).build(call.version()));
  }

  private CompletableFuture<OffsetFetchResponseGroup> fetch(
      Call<OffsetFetchRequest> call, OffsetFetchRequestGroup group) {
    boolean isById = OffsetFetchRequest.useTopicIds(call.version());
    boolean isAll = OffsetFetchRequest.requestAllOffsets(group);
    MetadataState state = log.metadata();
    List<OffsetFetchResponseTopics> refused = new ArrayList<>();
    OffsetFetchRequestGroup named = group.duplicate();
    if (!isAll) {
      List<OffsetFetchRequestTopics> usable = new ArrayList<>();
      for (OffsetFetchRequestTopics topic : named.topics()) {
        TopicRecord record = isById ? state.topic(Topology.topicId(topic.topicId())) : null;
        Errors error = problem(call, isById, topic.name(), record);
        if (error == Errors.NONE) {
          usable.add(record == null ? topic : topic.setName(record.name()));
        } else {
          refused.add(refused(topic, error));
        }
      }
      named.setTopics(usable);
    }
    return groups
        .fetch(call.context(), named, call.request().requireStable())
        .thenApply(
            found -> {
              List<OffsetFetchResponseTopics> all = new ArrayList<>(found.topics());
              if (isAll) {
                all.removeIf(topic -> !call.rights().seesTopic(topic.name()));
              }
              if (isById) {
                all.forEach(topic -> topic.setTopicId(idOf(state, topic.name())));
                // Offsets of a topic that is gone have no id to be named by.
                all.removeIf(topic -> topic.topicId().equals(Uuid.ZERO_UUID));
              }
              if (found.errorCode() == Errors.NONE.code()) {
                all.addAll(refused);
              }
              return found.setTopics(all);
            });
  }

  private static OffsetFetchResponseTopics refused(OffsetFetchRequestTopics topic, Errors error) {
    OffsetFetchResponseTopics answered =
        new OffsetFetchResponseTopics().setTopicId(topic.topicId()).setName(topic.name());
    for (int index : topic.partitionIndexes()) {
      answered
          .partitions()
          .add(
              new OffsetFetchResponsePartitions()
                  .setPartitionIndex(index)
                  .setErrorCode(error.code())
                  .setCommittedOffset(-1)
                  .setMetadata(""));
    }
    return answered;
  }

  private static Uuid idOf(MetadataState state, String name) {
    TopicRecord topic = state.topic(name);
    return topic == null ? Uuid.ZERO_UUID : Topology.uuid(topic.id());
  }

  public void deleteOffsets(Call<OffsetDeleteRequest> call) {
    MetadataState state = log.metadata();
    OffsetDeleteResponse.Builder response = new OffsetDeleteResponse.Builder();
    OffsetDeleteRequestData known =
        new OffsetDeleteRequestData().setGroupId(call.request().data().groupId());
    for (OffsetDeleteRequestTopic topic : call.request().data().topics()) {
      TopicRecord record = state.topic(topic.name());
      OffsetDeleteRequestTopic kept = new OffsetDeleteRequestTopic().setName(topic.name());
      for (var partition : topic.partitions()) {
        if (!call.rights().mayUseTopic(topic.name())) {
          response.addPartition(
              topic.name(), partition.partitionIndex(), Errors.TOPIC_AUTHORIZATION_FAILED);
        } else if (record != null && record.partition(partition.partitionIndex()) != null) {
          kept.partitions().add(partition);
        } else {
          response.addPartition(
              topic.name(), partition.partitionIndex(), Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
      }
      if (!kept.partitions().isEmpty()) {
        known.topics().add(kept);
      }
    }
    if (known.topics().isEmpty()) {
      call.answer(response.build());
      return;
    }
    call.answerWhen(
        groups
            .service()
            .deleteOffsets(call.context(), known, BufferSupplier.NO_CACHING)
            .thenApply(data -> audited(call, known, data)),
        data ->
            data.errorCode() == Errors.NONE.code()
                ? response.merge(data).build()
                : new OffsetDeleteResponse(data));
  }

  private OffsetDeleteResponseData audited(
      Call<?> call, OffsetDeleteRequestData request, OffsetDeleteResponseData response) {
    audit.change(
        call.caller(),
        "delete-offsets",
        Resource.group(request.groupId()),
        new OffsetDeleteResponse(response).errorCounts().keySet().equals(Set.of(Errors.NONE)),
        request.topics().stream()
            .map(OffsetDeleteRequestTopic::name)
            .collect(Collectors.joining(",")));
    return response;
  }
}
