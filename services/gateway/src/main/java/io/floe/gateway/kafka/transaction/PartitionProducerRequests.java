package io.floe.gateway.kafka.transaction;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.floe.api.limits.Limit;
import io.floe.api.log.Log;
import io.floe.api.transaction.Transactions;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.KafkaErrors;
import io.floe.gateway.kafka.protocol.Partitions;
import io.floe.gateway.kafka.protocol.Partitions.Lookup;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.transaction.ActiveProducer;
import io.floe.model.transaction.Resolution;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;

/// DescribeProducers and WriteTxnMarkers: what an operator asks of a partition's leader.
///
/// Thread-safety: stateless.
public final class PartitionProducerRequests {
  /// Each costs a question to a coordinator. Kafka's tools send one.
  private static final int MARKERS_MAX = 100;

  private final Log log;
  private final Partitions partitions;
  private final Transactions transactions;

  public PartitionProducerRequests(Log log, Transactions transactions) {
    this.log = log;
    this.partitions = new Partitions(log);
    this.transactions = transactions;
  }

  /// Describes a partition once, however often the request names it. Begins in the request's turn,
  /// so that a connection holds one answer at most.
  public void describe(Call<DescribeProducersRequest> call) {
    call.inTurn(() -> describeNow(call));
  }

  private void describeNow(Call<DescribeProducersRequest> call) {
    Map<String, Set<Integer>> wanted = new LinkedHashMap<>();
    for (TopicRequest topic : call.request().data().topics()) {
      wanted
          .computeIfAbsent(topic.name(), _ -> new LinkedHashSet<>())
          .addAll(topic.partitionIndexes());
    }
    DescribeProducersResponseData data = new DescribeProducersResponseData();
    List<CompletableFuture<PartitionResponse>> lookups = new ArrayList<>();
    wanted.forEach(
        (name, indexes) -> {
          TopicResponse topic = new TopicResponse().setName(name);
          for (int index : indexes) {
            PartitionResponse answer = new PartitionResponse().setPartitionIndex(index);
            topic.partitions().add(answer);
            lookups.add(fill(answer, partitions.find(call, name, index)).toCompletableFuture());
          }
          data.topics().add(topic);
        });
    call.answerWhenAll(lookups, _ -> new DescribeProducersResponse(data));
  }

  private static CompletionStage<PartitionResponse> fill(PartitionResponse answer, Lookup lookup) {
    return switch (lookup) {
      case Lookup.NotServed not -> completedFuture(answer.setErrorCode(not.error().code()));
      case Lookup.Served served ->
          served
              .log()
              .producers()
              .handle(
                  (producers, failure) -> {
                    if (failure == null) {
                      return answer.setActiveProducers(
                          producers.stream().map(PartitionProducerRequests::state).toList());
                    }
                    ApiError error = askAgain(failure);
                    return answer
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.message());
                  });
    };
  }

  /// The only error after which Kafka's admin client repeats both requests.
  private static ApiError askAgain(Throwable failure) {
    String cause = Errors.maybeUnwrapException(failure).getMessage();
    return KafkaErrors.denialOr(failure, new ApiError(Errors.NOT_LEADER_OR_FOLLOWER, cause));
  }

  private static ProducerState state(ActiveProducer active) {
    return new ProducerState()
        .setProducerId(active.producer().id())
        .setProducerEpoch(active.producer().epoch())
        .setLastSequence(active.lastSequence())
        .setLastTimestamp(active.lastTimestamp())
        .setCoordinatorEpoch(active.coordinatorEpoch())
        .setCurrentTxnStartOffset(active.transactionFirstOffset());
  }

  /// Writes no marker as it is given: the partition asks the coordinator, whose decision stands.
  /// The answer is INVALID_TXN_STATE if the transaction is ongoing or has the other outcome, and no
  /// error once the producer has no open transaction in the partition.
  public void writeMarkers(Call<WriteTxnMarkersRequest> call) {
    List<WritableTxnMarker> markers = call.request().data().markers();
    long count =
        markers.stream()
            .flatMap(marker -> marker.topics().stream())
            .mapToLong(topic -> topic.partitionIndexes().size())
            .sum();
    if (count > MARKERS_MAX) {
      String cause = "it has %d markers, and the limit is %d".formatted(count, MARKERS_MAX);
      log.refusals().record(Limit.KAFKA_REQUEST_ITEMS, cause, call.caller());
      call.refuse(Errors.INVALID_REQUEST.exception());
      return;
    }
    if (!log.metadata().featureLevel().isAtLeast(FeatureLevel.TRANSACTIONS)) {
      call.refuse(Errors.UNSUPPORTED_VERSION.exception());
      return;
    }
    WriteTxnMarkersResponseData data = new WriteTxnMarkersResponseData();
    List<CompletableFuture<WritableTxnMarkerPartitionResult>> results = new ArrayList<>();
    for (WritableTxnMarker marker : markers) {
      var result = new WritableTxnMarkerResult().setProducerId(marker.producerId());
      for (WritableTxnMarkerTopic topic : marker.topics()) {
        var topicResult = new WritableTxnMarkerTopicResult().setName(topic.name());
        for (int index : topic.partitionIndexes()) {
          var answer = new WritableTxnMarkerPartitionResult().setPartitionIndex(index);
          topicResult.partitions().add(answer);
          results.add(
              resolve(marker, partitions.find(call, topic.name(), index))
                  .exceptionally(failure -> askAgain(failure).error())
                  .thenApply(error -> answer.setErrorCode(error.code()))
                  .toCompletableFuture());
        }
        result.topics().add(topicResult);
      }
      data.markers().add(result);
    }
    call.answerWhenAll(results, _ -> new WriteTxnMarkersResponse(data));
  }

  private CompletionStage<Errors> resolve(WritableTxnMarker marker, Lookup lookup) {
    return switch (lookup) {
      case Lookup.NotServed not -> completedFuture(not.error());
      // Pending offsets belong to the group coordinator, which the partition cannot speak for.
      case Lookup.Served served when served.topic().isInternal() ->
          completedFuture(Errors.INVALID_TOPIC_EXCEPTION);
      case Lookup.Served served ->
          transactions
              .verifier()
              .resolve(marker.producerId(), served.log().id())
              .thenCompose(
                  resolution ->
                      agrees(resolution, marker.transactionResult())
                          ? served.log().resolveTransaction(marker.producerId())
                          : completedFuture(true))
              .thenApply(isOpen -> isOpen ? Errors.INVALID_TXN_STATE : Errors.NONE);
    };
  }

  private static boolean agrees(Resolution resolution, boolean isCommit) {
    return switch (resolution) {
      case Resolution.Ongoing _ -> false;
      case Resolution.Decided decided -> decided.marker().isCommit() == isCommit;
      case Resolution.Unknown _ -> !isCommit;
    };
  }
}
