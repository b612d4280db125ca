package io.floe.gateway.kafka.group;

import io.floe.api.log.MetadataView;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.kafka.admin.TopicRequests;
import io.floe.gateway.kafka.protocol.AuthorizedOperations;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteGroupsResponse;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.HeartbeatResponse;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetDeleteResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.SyncGroupResponse;
import org.apache.kafka.common.utils.BufferSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Consumer groups: translates between the versions of the protocol and Kafka's coordinator, which
/// knows topics by name and decides everything.
///
/// Thread-safety: any thread; nothing blocks, answers are made on the network threads.
public final class GroupRequests {
  private static final Logger LOG = LoggerFactory.getLogger(GroupRequests.class);

  /// Most often all topics have the same problem.
  private static final int REASONS_MAX = 5;

  private final MetadataView log;
  private final ConsumerGroups groups;
  private final TopicRequests topics;

  public GroupRequests(MetadataView log, ConsumerGroups groups, TopicRequests topics) {
    this.log = log;
    this.groups = groups;
    this.topics = topics;
  }

  // Members

  public void join(Call<JoinGroupRequest> call) {
    call.answerWhen(
        groups
            .service()
            .joinGroup(call.context(), call.request().data(), BufferSupplier.NO_CACHING),
        data -> new JoinGroupResponse(data, call.version()));
  }

  public void sync(Call<SyncGroupRequest> call) {
    if (!call.request().areMandatoryProtocolTypeAndNamePresent()) {
      call.answer(
          new SyncGroupResponse(
              new SyncGroupResponseData().setErrorCode(Errors.INCONSISTENT_GROUP_PROTOCOL.code())));
      return;
    }
    call.answerWhen(
        groups
            .service()
            .syncGroup(call.context(), call.request().data(), BufferSupplier.NO_CACHING),
        SyncGroupResponse::new);
  }

  public void heartbeat(Call<HeartbeatRequest> call) {
    call.answerWhen(
        groups.service().heartbeat(call.context(), call.request().data()), HeartbeatResponse::new);
  }

  public void leave(Call<LeaveGroupRequest> call) {
    call.answerWhen(
        groups.service().leaveGroup(call.context(), call.request().normalizedData()),
        data -> new LeaveGroupResponse(data, call.version()));
  }

  public void consumerHeartbeat(Call<ConsumerGroupHeartbeatRequest> call) {
    call.answerWhen(
        groups.heartbeat(call.context(), call.request().data()),
        ConsumerGroupHeartbeatResponse::new);
  }

  /// The answer may ask for internal topics of the application: they are made in the background,
  /// the member asks again. Of those that cannot be made it hears why, or it would wait in silence.
  public void streamsHeartbeat(Call<StreamsGroupHeartbeatRequest> call) {
    call.answerWhen(
        groups
            .service()
            .streamsGroupHeartbeat(call.context(), call.request().data())
            .thenCompose(
                result ->
                    topics
                        .createForStreams(call.caller(), result.creatableTopics().values())
                        .thenApply(refused -> Map.entry(result, refused))),
        outcome -> {
          var result = outcome.getKey();
          List<String> refused = outcome.getValue();
          if (!refused.isEmpty()) {
            tell(call.request().data(), result.data(), refused);
          }
          return new StreamsGroupHeartbeatResponse(result.data());
        });
  }

  /// In the words of Kafka's broker.
  private static void tell(
      StreamsGroupHeartbeatRequestData request,
      StreamsGroupHeartbeatResponseData answer,
      List<String> refused) {
    String reasons = String.join(", ", refused.subList(0, Math.min(refused.size(), REASONS_MAX)));
    if (answer.status() != null) {
      answer.status().stream()
          .filter(status -> status.statusCode() == Status.MISSING_INTERNAL_TOPICS.code())
          .forEach(
              status ->
                  status.setStatusDetail(
                      status.statusDetail() + "; Creation failed: " + reasons + "."));
    }
    // Once for each member that joins, not with all of its heartbeats.
    if (request.memberEpoch() == StreamsGroupHeartbeatRequest.JOIN_GROUP_MEMBER_EPOCH) {
      LOG.atWarn()
          .addKeyValue("group", request.groupId())
          .addKeyValue("cause", reasons)
          .log("internal topics of a Kafka Streams application cannot be created");
    }
  }

  // Offsets

  public void commit(Call<OffsetCommitRequest> call) {
    boolean isById = OffsetCommitResponse.useTopicIds(call.version());
    MetadataState state = log.metadata();
    OffsetCommitResponse.Builder response = OffsetCommitResponse.newBuilder(isById);
    OffsetCommitRequestData named = call.request().data().duplicate();
    named.topics().clear();
    for (OffsetCommitRequestTopic topic : call.request().data().topics()) {
      TopicRecord record = isById ? state.topic(Topology.topicId(topic.topicId())) : null;
      if (isById && record == null) {
        response.addPartitions(
            topic.topicId(),
            topic.name(),
            topic.partitions(),
            OffsetCommitRequestPartition::partitionIndex,
            Errors.UNKNOWN_TOPIC_ID);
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

  public void fetch(Call<OffsetFetchRequest> call) {
    boolean isById = OffsetFetchRequest.useTopicIds(call.version());
    List<CompletableFuture<OffsetFetchResponseGroup>> found = new ArrayList<>();
    for (OffsetFetchRequestGroup group : call.request().groups()) {
      found.add(isById ? fetchById(call, group) : fetchByName(call, group));
    }
    call.answerWhen(
        CompletableFuture.allOf(found.toArray(CompletableFuture[]::new))
            .thenApply(_ -> found.stream().map(CompletableFuture::join).toList()),
        all -> new OffsetFetchResponse.Builder(all).build(call.version()));
  }

  private CompletableFuture<OffsetFetchResponseGroup> fetchByName(
      Call<OffsetFetchRequest> call, OffsetFetchRequestGroup group) {
    return groups.fetch(call.context(), group, call.request().requireStable());
  }

  private CompletableFuture<OffsetFetchResponseGroup> fetchById(
      Call<OffsetFetchRequest> call, OffsetFetchRequestGroup group) {
    MetadataState state = log.metadata();
    List<OffsetFetchResponseTopics> unknown = new ArrayList<>();
    OffsetFetchRequestGroup named = group.duplicate();
    if (!OffsetFetchRequest.requestAllOffsets(group)) {
      List<OffsetFetchRequestTopics> known = new ArrayList<>();
      for (OffsetFetchRequestTopics topic : group.topics()) {
        TopicRecord record = state.topic(Topology.topicId(topic.topicId()));
        if (record == null) {
          unknown.add(unknown(topic));
        } else {
          known.add(topic.duplicate().setName(record.name()));
        }
      }
      named.setTopics(known);
    }
    return fetchByName(call, named)
        .thenApply(
            found -> {
              List<OffsetFetchResponseTopics> all = new ArrayList<>();
              for (OffsetFetchResponseTopics topic : found.topics()) {
                Uuid id = idOf(state, topic.name());
                // Offsets of a topic that is gone have no id to be named by.
                if (!id.equals(Uuid.ZERO_UUID)) {
                  all.add(topic.setTopicId(id));
                }
              }
              if (found.errorCode() == Errors.NONE.code()) {
                all.addAll(unknown);
              }
              return found.setTopics(all);
            });
  }

  private static OffsetFetchResponseTopics unknown(OffsetFetchRequestTopics topic) {
    OffsetFetchResponseTopics answered =
        new OffsetFetchResponseTopics().setTopicId(topic.topicId()).setName(topic.name());
    for (int index : topic.partitionIndexes()) {
      answered
          .partitions()
          .add(
              new OffsetFetchResponsePartitions()
                  .setPartitionIndex(index)
                  .setErrorCode(Errors.UNKNOWN_TOPIC_ID.code())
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
        if (record != null && record.partition(partition.partitionIndex()) != null) {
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
        groups.service().deleteOffsets(call.context(), known, BufferSupplier.NO_CACHING),
        data ->
            data.errorCode() == Errors.NONE.code()
                ? response.merge(data).build()
                : new OffsetDeleteResponse(data));
  }

  // Groups

  public void list(Call<ListGroupsRequest> call) {
    if (!groups.hasTopic()) {
      call.answer(new ListGroupsResponse(new ListGroupsResponseData()));
      return;
    }
    call.answerWhen(
        groups.service().listGroups(call.context(), call.request().data()),
        ListGroupsResponse::new);
  }

  public void describe(Call<DescribeGroupsRequest> call) {
    call.answerWhen(
        groups.service().describeGroups(call.context(), call.request().data().groups()),
        found -> {
          if (call.request().data().includeAuthorizedOperations()) {
            found.forEach(group -> group.setAuthorizedOperations(AuthorizedOperations.GROUP));
          }
          return new DescribeGroupsResponse(new DescribeGroupsResponseData().setGroups(found));
        });
  }

  public void consumerDescribe(Call<ConsumerGroupDescribeRequest> call) {
    call.answerWhen(
        groups.service().consumerGroupDescribe(call.context(), call.request().data().groupIds()),
        found -> {
          if (call.request().data().includeAuthorizedOperations()) {
            found.forEach(group -> group.setAuthorizedOperations(AuthorizedOperations.GROUP));
          }
          return new ConsumerGroupDescribeResponse(
              new ConsumerGroupDescribeResponseData().setGroups(found));
        });
  }

  public void streamsDescribe(Call<StreamsGroupDescribeRequest> call) {
    call.answerWhen(
        groups.service().streamsGroupDescribe(call.context(), call.request().data().groupIds()),
        found -> {
          if (call.request().data().includeAuthorizedOperations()) {
            found.forEach(group -> group.setAuthorizedOperations(AuthorizedOperations.GROUP));
          }
          return new StreamsGroupDescribeResponse(
              new StreamsGroupDescribeResponseData().setGroups(found));
        });
  }

  public void delete(Call<DeleteGroupsRequest> call) {
    call.answerWhen(
        groups
            .service()
            .deleteGroups(
                call.context(), call.request().data().groupsNames(), BufferSupplier.NO_CACHING),
        results -> new DeleteGroupsResponse(new DeleteGroupsResponseData().setResults(results)));
  }
}
