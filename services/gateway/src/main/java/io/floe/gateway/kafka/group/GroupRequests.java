package io.floe.gateway.kafka.group;

import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.kafka.admin.TopicRequests;
import io.floe.gateway.kafka.protocol.Call;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.HeartbeatResponse;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.SyncGroupResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The requests of group members: translates between the versions of the protocol and Kafka's
/// coordinator, which decides everything.
///
/// Thread-safety: any thread; nothing blocks, answers are made on the network threads.
public final class GroupRequests {
  private static final Logger LOG = LoggerFactory.getLogger(GroupRequests.class);

  /// Most often all topics have the same problem.
  private static final int REASONS_MAX = 5;

  private final ConsumerGroups groups;
  private final TopicRequests topics;

  public GroupRequests(ConsumerGroups groups, TopicRequests topics) {

    this.groups = groups;
    this.topics = topics;
  }

  public void join(Call<JoinGroupRequest> call) {
    call.answerWhen(
        groups
            .service()
            .joinGroup(call.context(), call.request().data(), BufferSupplier.NO_CACHING),
        data -> {
          groups.limits().joined(call.request().data(), data.errorCode());
          return new JoinGroupResponse(data, call.version());
        });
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

  public void shareHeartbeat(Call<ShareGroupHeartbeatRequest> call) {
    call.answerWhen(
        groups.shareHeartbeat(call.context(), call.request().data()),
        ShareGroupHeartbeatResponse::new);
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
                        .createForStreams(call, result.creatableTopics().values())
                        .thenApply(refused -> Map.entry(result, refused))),
        outcome -> {
          var result = outcome.getKey();
          groups
              .limits()
              .streamsHeartbeat(call.request().data().groupId(), result.data().errorCode());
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
}
