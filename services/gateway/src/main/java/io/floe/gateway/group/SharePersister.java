package io.floe.gateway.group;

import io.floe.api.jobs.Jobs;
import io.floe.model.PartitionId;
import io.floe.model.metadata.TopicNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData.DeleteStateData;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData.InitializeStateData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData.ReadStateSummaryData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateResult;
import org.apache.kafka.server.share.persister.GroupTopicPartitionData;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateResult;
import org.apache.kafka.server.share.persister.PartitionErrorData;
import org.apache.kafka.server.share.persister.PartitionIdData;
import org.apache.kafka.server.share.persister.PartitionInfoData;
import org.apache.kafka.server.share.persister.PartitionStateSummaryData;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.share.persister.ReadShareGroupStateParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateResult;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryResult;
import org.apache.kafka.server.share.persister.TopicData;
import org.apache.kafka.server.share.persister.WriteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.WriteShareGroupStateResult;
import org.jspecify.annotations.Nullable;

/// Lets Kafka's group coordinator initialize, summarize and delete the states of share partitions.
/// It sends one request to each partition of the state topic, and repeats it for some seconds while
/// that partition's coordinator is unavailable.
///
/// Thread-safety: any thread; nothing blocks.
final class SharePersister implements Persister {
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long RETRYING_NANOS = TimeUnit.SECONDS.toNanos(8);

  private final ShareStates states;
  private final InternalTopic stateTopic;
  private final Jobs jobs;

  SharePersister(ShareStates states, InternalTopic stateTopic, Jobs jobs) {
    this.states = states;
    this.stateTopic = stateTopic;
    this.jobs = jobs;
  }

  @Override
  public CompletableFuture<InitializeShareGroupStateResult> initializeState(
      InitializeShareGroupStateParameters parameters) {
    var all = parameters.groupTopicPartitionData();
    return send(
            all,
            (target, topics) -> {
              var request = new InitializeShareGroupStateRequestData().setGroupId(all.groupId());
              for (var topic : topics) {
                var data = new InitializeStateData().setTopicId(topic.topicId());
                for (var partition : topic.partitions()) {
                  data.partitions()
                      .add(
                          new InitializeShareGroupStateRequestData.PartitionData()
                              .setPartition(partition.partition())
                              .setStateEpoch(partition.stateEpoch())
                              .setStartOffset(partition.startOffset()));
                }
                request.topics().add(data);
              }
              return states
                  .ask(target, ShareRpc.INITIALIZE, request)
                  .thenApply(InitializeShareGroupStateResponseData.class::cast)
                  .thenApply(data -> InitializeShareGroupStateResult.from(data).topicsData());
            },
            PartitionErrorData::errorCode)
        .thenApply(
            sent ->
                new InitializeShareGroupStateResult.Builder().setTopicsData(sent.all()).build());
  }

  @Override
  public CompletableFuture<DeleteShareGroupStateResult> deleteState(
      DeleteShareGroupStateParameters parameters) {
    var all = parameters.groupTopicPartitionData();
    return send(
            all,
            (target, topics) -> {
              var request = new DeleteShareGroupStateRequestData().setGroupId(all.groupId());
              for (var topic : topics) {
                var data = new DeleteStateData().setTopicId(topic.topicId());
                for (var partition : topic.partitions()) {
                  data.partitions()
                      .add(
                          new DeleteShareGroupStateRequestData.PartitionData()
                              .setPartition(partition.partition()));
                }
                request.topics().add(data);
              }
              return states
                  .ask(target, ShareRpc.DELETE, request)
                  .thenApply(DeleteShareGroupStateResponseData.class::cast)
                  .thenApply(data -> DeleteShareGroupStateResult.from(data).topicsData());
            },
            PartitionErrorData::errorCode)
        .thenApply(
            sent -> new DeleteShareGroupStateResult.Builder().setTopicsData(sent.all()).build());
  }

  /// Fails with [PartialSummaryException] if a coordinator stays unavailable. With an error for
  /// only its partitions, Kafka would show them as never read.
  @Override
  public CompletableFuture<ReadShareGroupStateSummaryResult> readSummary(
      ReadShareGroupStateSummaryParameters parameters) {
    var all = parameters.groupTopicPartitionData();
    return send(
            all,
            (target, topics) -> {
              var request = new ReadShareGroupStateSummaryRequestData().setGroupId(all.groupId());
              for (var topic : topics) {
                var data = new ReadStateSummaryData().setTopicId(topic.topicId());
                for (var partition : topic.partitions()) {
                  data.partitions()
                      .add(
                          new ReadShareGroupStateSummaryRequestData.PartitionData()
                              .setPartition(partition.partition()));
                }
                request.topics().add(data);
              }
              return states
                  .ask(target, ShareRpc.SUMMARIZE, request)
                  .thenApply(ReadShareGroupStateSummaryResponseData.class::cast)
                  .thenApply(data -> ReadShareGroupStateSummaryResult.from(data).topicsData());
            },
            PartitionStateSummaryData::errorCode)
        .thenApply(
            sent -> {
              var result =
                  new ReadShareGroupStateSummaryResult.Builder()
                      .setTopicsData(sent.answered())
                      .build();
              Throwable failure = sent.failure();
              if (failure != null) {
                throw new PartialSummaryException(failure, parameters, result);
              }
              return result;
            });
  }

  /// What the coordinators have answered.
  ///
  /// @param failure null unless one of them stayed unavailable
  private record Responses<R extends PartitionInfoData>(
      List<TopicData<R>> answered, @Nullable Throwable failure) {
    List<TopicData<R>> all() {
      if (failure != null) {
        throw new CompletionException(failure);
      }
      return answered;
    }
  }

  /// One request to a partition of the state topic.
  @FunctionalInterface
  private interface Request<P extends PartitionIdData, R extends PartitionInfoData> {
    CompletableFuture<List<TopicData<R>>> send(PartitionId target, List<TopicData<P>> topics);
  }

  private <P extends PartitionIdData, R extends PartitionInfoData>
      CompletableFuture<Responses<R>> send(
          GroupTopicPartitionData<P> all, Request<P, R> request, ToIntFunction<R> errorOf) {
    long deadlineNanos = System.nanoTime() + RETRYING_NANOS;
    return stateTopic
        .ensure()
        .thenCompose(
            _ -> {
              List<CompletableFuture<List<TopicData<R>>>> parts = new ArrayList<>();
              split(all)
                  .forEach(
                      (target, topics) ->
                          parts.add(
                              repeat(() -> request.send(target, topics), errorOf, deadlineNanos)));
              return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                  .handle(
                      (_, failure) ->
                          new Responses<>(
                              merge(
                                  parts.stream()
                                      .filter(part -> !part.isCompletedExceptionally())
                                      .flatMap(part -> part.join().stream())),
                              failure == null ? null : Errors.maybeUnwrapException(failure)));
            });
  }

  private <P extends PartitionIdData> Map<PartitionId, List<TopicData<P>>> split(
      GroupTopicPartitionData<P> all) {
    Map<PartitionId, List<TopicData<P>>> parts = new HashMap<>();
    for (TopicData<P> topic : all.topicsData()) {
      Map<PartitionId, List<P>> ofTopic = new HashMap<>();
      for (P partition : topic.partitions()) {
        PartitionId target =
            states.partitionOf(all.groupId(), topic.topicId(), partition.partition());
        if (target == null) {
          throw Errors.COORDINATOR_NOT_AVAILABLE.exception(
              TopicNames.SHARE_GROUP_STATE + " cannot be created now");
        }
        ofTopic.computeIfAbsent(target, _ -> new ArrayList<>()).add(partition);
      }
      ofTopic.forEach(
          (target, partitions) ->
              parts
                  .computeIfAbsent(target, _ -> new ArrayList<>())
                  .add(new TopicData<>(topic.topicId(), partitions)));
    }
    return parts;
  }

  private static <R extends PartitionInfoData> List<TopicData<R>> merge(
      Stream<TopicData<R>> parts) {
    Map<Uuid, List<R>> byTopic = new LinkedHashMap<>();
    parts.forEach(
        part ->
            byTopic
                .computeIfAbsent(part.topicId(), _ -> new ArrayList<>())
                .addAll(part.partitions()));
    return byTopic.entrySet().stream()
        .map(topic -> new TopicData<>(topic.getKey(), topic.getValue()))
        .toList();
  }

  private <R extends PartitionInfoData> CompletableFuture<List<TopicData<R>>> repeat(
      Supplier<CompletableFuture<List<TopicData<R>>>> attempt,
      ToIntFunction<R> errorOf,
      long deadlineNanos) {
    // A coordinator that hangs must not extend the deadline by the timeout of the last attempt.
    return attempt
        .get()
        .orTimeout(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS)
        .thenApply(topics -> requireAnswered(topics, errorOf))
        .exceptionallyCompose(
            failure ->
                System.nanoTime() - deadlineNanos > 0 || jobs.isClosed()
                    ? CompletableFuture.failedFuture(
                        Errors.COORDINATOR_NOT_AVAILABLE.exception(
                            "a share coordinator is unavailable: "
                                + Objects.requireNonNullElse(
                                    Errors.maybeUnwrapException(failure).getMessage(),
                                    "it did not respond")))
                    : pause().thenCompose(_ -> repeat(attempt, errorOf, deadlineNanos)));
  }

  /// Not [Jobs#after], which would leave the result incomplete when the node stops.
  private CompletableFuture<Boolean> pause() {
    return jobs.run(
        "share-persister",
        () -> {
          LockSupport.parkNanos(RETRY_NANOS);
          return true;
        });
  }

  private static <R extends PartitionInfoData> List<TopicData<R>> requireAnswered(
      List<TopicData<R>> topics, ToIntFunction<R> errorOf) {
    for (TopicData<R> topic : topics) {
      for (R partition : topic.partitions()) {
        switch (Errors.forCode((short) errorOf.applyAsInt(partition))) {
          case COORDINATOR_NOT_AVAILABLE,
              COORDINATOR_LOAD_IN_PROGRESS,
              NOT_COORDINATOR,
              REQUEST_TIMED_OUT,
              // The coordinator's metadata may be behind; callers name only partitions that exist.
              UNKNOWN_TOPIC_OR_PARTITION ->
              throw Errors.forCode((short) errorOf.applyAsInt(partition)).exception();
          default -> {}
        }
      }
    }
    return topics;
  }

  @Override
  public CompletableFuture<ReadShareGroupStateResult> readState(
      ReadShareGroupStateParameters parameters) {
    throw new UnsupportedOperationException("only share partitions read their state");
  }

  @Override
  public CompletableFuture<WriteShareGroupStateResult> writeState(
      WriteShareGroupStateParameters parameters) {
    throw new UnsupportedOperationException("only share partitions write their state");
  }

  @Override
  public void stop() {}
}
