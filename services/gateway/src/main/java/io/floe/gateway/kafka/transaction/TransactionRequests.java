package io.floe.gateway.kafka.transaction;

import io.floe.api.log.MetadataView;
import io.floe.api.transaction.Transactions;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.TransactionErrors;
import io.floe.gateway.network.Answer;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionError;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddOffsetsToTxnResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;

/// The requests that a transactional producer sends to its coordinator: InitProducerId,
/// AddPartitionsToTxn, AddOffsetsToTxn and EndTxn.
///
/// Thread-safety: stateless.
public final class TransactionRequests {
  /// First versions that know PRODUCER_FENCED: of InitProducerId, and of the other requests.
  private static final short INIT_FENCED_SINCE = 4;

  private static final short FENCED_SINCE = 2;

  /// First version of EndTxn in KIP-890's protocol.
  private static final short EPOCH_BUMP_SINCE = 5;

  private final MetadataView log;
  private final Transactions transactions;

  /// @param transactions this node's coordinators, which forward nothing
  public TransactionRequests(MetadataView log, Transactions transactions) {
    this.log = log;
    this.transactions = transactions;
  }

  /// For a request with a transactional id.
  public void initProducer(Call<InitProducerIdRequest> call) {
    InitProducerIdRequestData data = call.request().data();
    boolean hasId = data.producerId() != RecordBatch.NO_PRODUCER_ID;
    boolean hasEpoch = data.producerEpoch() != RecordBatch.NO_PRODUCER_EPOCH;
    if (data.transactionalId().isEmpty() || hasId != hasEpoch) {
      call.refuse(Errors.INVALID_REQUEST.exception());
      return;
    }
    ProducerIdentity current =
        hasId ? new ProducerIdentity(data.producerId(), data.producerEpoch()) : null;
    answer(
        call,
        INIT_FENCED_SINCE,
        transactions.initProducer(
            call.caller(), data.transactionalId(), data.transactionTimeoutMs(), current),
        producer ->
            new InitProducerIdResponse(
                new InitProducerIdResponseData()
                    .setProducerId(producer.id())
                    .setProducerEpoch(producer.epoch())));
  }

  /// Adds all partitions or none.
  public void addPartitions(Call<AddPartitionsToTxnRequest> call) {
    AddPartitionsToTxnRequestData data = call.request().data();
    MetadataState state = log.metadata();
    Set<PartitionId> partitions = new HashSet<>();
    Map<TopicPartition, Errors> refused = new HashMap<>();
    for (AddPartitionsToTxnTopic wanted : data.v3AndBelowTopics()) {
      TopicRecord topic = state.topic(wanted.name());
      boolean isDenied =
          !call.rights().mayUseTopic(wanted.name()) || (topic != null && topic.isInternal());
      for (int index : wanted.partitions()) {
        if (isDenied || topic == null || topic.partition(index) == null) {
          refused.put(
              new TopicPartition(wanted.name(), index),
              isDenied ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.UNKNOWN_TOPIC_OR_PARTITION);
        } else {
          partitions.add(new PartitionId(topic.id(), index));
        }
      }
    }
    if (!refused.isEmpty()) {
      call.answerInTurn(
          () -> added(data, each -> refused.getOrDefault(each, Errors.OPERATION_NOT_ATTEMPTED)));
      return;
    }
    answer(
        call,
        FENCED_SINCE,
        transactions.addPartitions(
            call.caller(),
            data.v3AndBelowTransactionalId(),
            new ProducerIdentity(data.v3AndBelowProducerId(), data.v3AndBelowProducerEpoch()),
            call.exchange().connectionNumber(),
            partitions),
        _ -> added(data, _ -> Errors.NONE));
  }

  private static AddPartitionsToTxnResponse added(
      AddPartitionsToTxnRequestData request, Function<TopicPartition, Errors> errorOf) {
    AddPartitionsToTxnResponseData data = new AddPartitionsToTxnResponseData();
    for (AddPartitionsToTxnTopic topic : request.v3AndBelowTopics()) {
      var result = new AddPartitionsToTxnTopicResult().setName(topic.name());
      // Each index once: the response's hash table is very slow with equal keys.
      for (int index : new TreeSet<>(topic.partitions())) {
        Errors error = errorOf.apply(new TopicPartition(topic.name(), index));
        result
            .resultsByPartition()
            .add(
                new AddPartitionsToTxnPartitionResult()
                    .setPartitionIndex(index)
                    .setPartitionErrorCode(error.code()));
      }
      data.resultsByTopicV3AndBelow().add(result);
    }
    return new AddPartitionsToTxnResponse(data);
  }

  public void addOffsets(Call<AddOffsetsToTxnRequest> call) {
    AddOffsetsToTxnRequestData data = call.request().data();
    answer(
        call,
        FENCED_SINCE,
        transactions.addGroup(
            call.caller(),
            data.transactionalId(),
            new ProducerIdentity(data.producerId(), data.producerEpoch()),
            call.exchange().connectionNumber(),
            data.groupId()),
        _ -> new AddOffsetsToTxnResponse(new AddOffsetsToTxnResponseData()));
  }

  public void end(Call<EndTxnRequest> call) {
    EndTxnRequestData data = call.request().data();
    answer(
        call,
        FENCED_SINCE,
        transactions.end(
            call.caller(),
            data.transactionalId(),
            new ProducerIdentity(data.producerId(), data.producerEpoch()),
            call.exchange().connectionNumber(),
            data.committed(),
            call.version() >= EPOCH_BUMP_SINCE),
        next ->
            new EndTxnResponse(
                new EndTxnResponseData().setProducerId(next.id()).setProducerEpoch(next.epoch())));
  }

  private static <T> void answer(
      Call<?> call,
      short fencedSince,
      CompletionStage<T> stage,
      Function<T, AbstractResponse> response) {
    call.whenComplete(
        stage,
        (result, failure) -> {
          if (failure == null) {
            call.answerInTurn(() -> response.apply(result));
          } else if (TransactionErrors.is(failure, TransactionError.STALE_CONNECTION)) {
            // A live producer sends the request again on a new connection.
            call.exchange()
                .answer(
                    new Answer.Hangup(
                        Errors.NETWORK_EXCEPTION.name(),
                        "EndTxn came over an older connection than the one that began the"
                            + " transaction"));
          } else {
            Errors error = TransactionErrors.of(failure).error();
            boolean isUnknown = error == Errors.PRODUCER_FENCED && call.version() < fencedSince;
            call.inTurn(() -> refuse(call, isUnknown ? Errors.INVALID_PRODUCER_EPOCH : error));
          }
        });
  }

  private static void refuse(Call<?> call, Errors error) {
    if (call.request() instanceof AddPartitionsToTxnRequest request) {
      call.answer(added(request.data(), _ -> error));
    } else {
      call.refuse(error.exception());
    }
  }
}
