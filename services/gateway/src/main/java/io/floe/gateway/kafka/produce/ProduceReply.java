package io.floe.gateway.kafka.produce;

import io.floe.api.log.AppendResult;
import io.floe.api.log.Log;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.KafkaErrors;
import io.floe.gateway.kafka.protocol.NearbyLeaders;
import io.floe.gateway.kafka.protocol.Partitions;
import io.floe.gateway.kafka.protocol.Partitions.Lookup;
import io.floe.gateway.kafka.protocol.TransactionErrors;
import io.floe.gateway.network.Answer;
import io.floe.model.batch.BatchKind;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.TransactionError;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.jspecify.annotations.Nullable;

/// Builds the response to a produce request from the outcomes that are known at that moment.
final class ProduceReply {
  /// First version with the leader's address beside "not leader" (KIP-951).
  private static final short LEADER_HINT_SINCE = 10;

  private final Log log;
  private final Partitions partitions;
  private final NearbyLeaders nearbyLeaders;
  private final Call<ProduceRequest> call;
  private final List<ProduceItem> items;
  private final AtomicReferenceArray<@Nullable ProduceOutcome> outcomes;

  /// @param outcomes in the order of `items`; null while an append is pending
  ProduceReply(
      Log log,
      Partitions partitions,
      NearbyLeaders nearbyLeaders,
      Call<ProduceRequest> call,
      List<ProduceItem> items,
      AtomicReferenceArray<@Nullable ProduceOutcome> outcomes) {
    this.log = log;
    this.partitions = partitions;
    this.nearbyLeaders = nearbyLeaders;
    this.call = call;
    this.items = items;
    this.outcomes = outcomes;
  }

  /// The answer for `acks=0`. The producer reads no response, so a failure closes the connection,
  /// which makes it refresh its metadata. A missing outcome is not a failure.
  Answer silenceOrHangup() {
    for (int i = 0; i < items.size(); i++) {
      if (outcomes.get(i) == null) {
        continue;
      }
      PartitionProduceResponse response = response(i, new ProduceResponseData());
      if (response.errorCode() != Errors.NONE.code()) {
        Errors error = Errors.forCode(response.errorCode());
        return new Answer.Hangup(
            error.name(), "produce with acks=0 failed: " + error + " " + response.errorMessage());
      }
    }
    return new Answer.Silence();
  }

  ProduceResponse response() {
    ProduceResponseData data = new ProduceResponseData();
    int i = 0;
    for (TopicProduceData topic : call.request().data().topicData()) {
      TopicProduceResponse answered =
          new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
      for (int end = i + topic.partitionData().size(); i < end; i++) {
        answered.partitionResponses().add(response(i, data));
      }
      data.responses().add(answered);
    }
    return new ProduceResponse(data);
  }

  private PartitionProduceResponse response(int i, ProduceResponseData data) {
    PartitionProduceResponse response =
        new PartitionProduceResponse()
            .setIndex(items.get(i).index())
            .setBaseOffset(ProduceResponse.INVALID_OFFSET)
            .setErrorMessage(null);
    switch (outcomes.get(i)) {
      case null ->
          response
              .setErrorCode(Errors.REQUEST_TIMED_OUT.code())
              .setErrorMessage("not acknowledged in time; it may still be written");
      case ProduceOutcome.Failed failed -> {
        response
            .setErrorCode(failed.error().code())
            .setErrorMessage(failed.message())
            .setRecordErrors(failed.recordErrors());
        if (failed.hint() != null) {
          hint(items.get(i), response, data, failed.hint());
        }
      }
      case ProduceOutcome.Answered answered -> fill(items.get(i), response, data, answered);
    }
    return response;
  }

  private void fill(
      ProduceItem item,
      PartitionProduceResponse response,
      ProduceResponseData data,
      ProduceOutcome.Answered answered) {
    switch (answered.result()) {
      case AppendResult.Acked acked ->
          response
              .setErrorCode(KafkaErrors.of(acked).code())
              .setBaseOffset(acked.baseOffset())
              .setLogAppendTimeMs(acked.logAppendTime())
              .setLogStartOffset(acked.logStartOffset());
      case AppendResult.Unknown unknown ->
          response
              .setErrorCode(KafkaErrors.ofUnknownOutcome().code())
              .setErrorMessage(unknown.message());
      case AppendResult.Refused refused -> {
        TransactionError unverified = refused.transactionError();
        Errors error =
            unverified == null || answered.kind() == BatchKind.PLAIN
                ? KafkaErrors.of(refused.reason())
                : TransactionErrors.inProduce(unverified, call.version());
        if (error == Errors.UNKNOWN_TOPIC_OR_PARTITION
            && call.version() >= ProduceItem.TOPIC_ID_SINCE) {
          error = Errors.UNKNOWN_TOPIC_ID;
        }
        response.setErrorCode(error.code()).setErrorMessage(refused.message());
        if (error == Errors.NOT_LEADER_OR_FOLLOWER) {
          hint(item, response, data, partitions.notLeader(log.metadata(), answered.partition()));
        }
      }
    }
  }

  private void hint(
      ProduceItem item,
      PartitionProduceResponse response,
      ProduceResponseData data,
      Lookup.NotServed not) {
    NodeRecord leader = not.leader();
    if (leader == null || call.version() < LEADER_HINT_SINCE) {
      return;
    }
    MetadataState state = log.metadata();
    TopicRecord topic = item.topicIn(state, call.version());
    PartitionRecord partition = topic == null ? null : topic.partition(item.index());
    if (topic != null && partition != null) {
      leader = nearbyLeaders.of(call, state, topic, partition, leader);
    }
    response.setCurrentLeader(
        new LeaderIdAndEpoch().setLeaderId(leader.id().value()).setLeaderEpoch(not.leaderEpoch()));
    KafkaEndpoint endpoint = leader.kafkaEndpoint(call.listener());
    if (endpoint != null && data.nodeEndpoints().find(leader.id().value()) == null) {
      data.nodeEndpoints()
          .add(
              new NodeEndpoint()
                  .setNodeId(leader.id().value())
                  .setHost(endpoint.host())
                  .setPort(endpoint.port())
                  .setRack(leader.rack()));
    }
  }
}
