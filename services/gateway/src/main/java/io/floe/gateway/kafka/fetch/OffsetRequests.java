package io.floe.gateway.kafka.fetch;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.floe.api.log.Log;
import io.floe.api.log.LogReadException;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionLog.EpochEnd;
import io.floe.api.log.PartitionLog.RecordPosition;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.KafkaErrors;
import io.floe.gateway.kafka.protocol.Partitions;
import io.floe.gateway.kafka.protocol.Partitions.Lookup;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.metadata.PartitionTiers;
import io.floe.model.transaction.Isolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// ListOffsets and OffsetForLeaderEpoch: where in a partition something is.
///
/// Thread-safety: stateless; look-ups by time run on threads that may wait for the disk.
public final class OffsetRequests {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetRequests.class);

  /// First version whose answer has a leader epoch; setting it earlier breaks the serialization.
  private static final short EPOCH_SINCE = 4;

  /// Special timestamps and the first version that knows them.
  private static final Map<Long, Integer> SPECIAL_SINCE =
      Map.of(
          ListOffsetsRequest.LATEST_TIMESTAMP, 1,
          ListOffsetsRequest.EARLIEST_TIMESTAMP, 1,
          ListOffsetsRequest.MAX_TIMESTAMP, 7,
          ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP, 8,
          ListOffsetsRequest.LATEST_TIERED_TIMESTAMP, 9,
          ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP, 11);

  private static final EpochEnd UNKNOWN_END = new EpochEnd(-1, -1);

  private final Partitions partitions;
  private final Executor readers;

  public OffsetRequests(Log log, Executor readers) {
    this.partitions = new Partitions(log);
    this.readers = readers;
  }

  public void listOffsets(Call<ListOffsetsRequest> call) {
    if (!call.request().duplicatePartitions().isEmpty()) {
      call.refuse(
          Errors.INVALID_REQUEST.exception(
              "twice in the request: " + call.request().duplicatePartitions()));
      return;
    }
    boolean mayBlock =
        call.request().topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .anyMatch(OffsetRequests::mayReadDisk);
    if (mayBlock) {
      call.runOn(readers, () -> answer(call));
    } else {
      answer(call);
    }
  }

  private static boolean mayReadDisk(ListOffsetsPartition partition) {
    return partition.timestamp() >= 0 || partition.timestamp() == ListOffsetsRequest.MAX_TIMESTAMP;
  }

  private void answer(Call<ListOffsetsRequest> call) {
    ListOffsetsResponseData data = new ListOffsetsResponseData();
    List<CompletableFuture<?>> lookups = new ArrayList<>();
    for (ListOffsetsTopic topic : call.request().topics()) {
      ListOffsetsTopicResponse answered = new ListOffsetsTopicResponse().setName(topic.name());
      for (ListOffsetsPartition partition : topic.partitions()) {
        ListOffsetsPartitionResponse answer =
            new ListOffsetsPartitionResponse().setPartitionIndex(partition.partitionIndex());
        answered.partitions().add(answer);
        lookups.add(
            fill(answer, call, topic.name(), partition)
                .thenApply(error -> answer.setErrorCode(error.code()))
                .toCompletableFuture());
      }
      data.topics().add(answered);
    }
    call.answerWhen(
        CompletableFuture.allOf(lookups.toArray(CompletableFuture[]::new)),
        _ -> new ListOffsetsResponse(data));
  }

  /// Sets the offset, timestamp and epoch of `answer`, and returns its error code.
  private CompletionStage<Errors> fill(
      ListOffsetsPartitionResponse answer,
      Call<ListOffsetsRequest> call,
      String topic,
      ListOffsetsPartition wanted) {
    short version = call.version();
    Isolation isolation = ReadLimits.isolation(call.request().data().isolationLevel());
    Lookup lookup = partitions.find(call, topic, wanted.partitionIndex());
    if (!lookup.isDenied()
        && wanted.timestamp() < 0
        && SPECIAL_SINCE.getOrDefault(wanted.timestamp(), Integer.MAX_VALUE) > version) {
      return completedFuture(Errors.UNSUPPORTED_VERSION);
    }
    return switch (lookup) {
      case Lookup.NotServed not -> completedFuture(not.error());
      case Lookup.Served served when wanted.timestamp() == ListOffsetsRequest.LATEST_TIMESTAMP ->
          // A newer writer on another node may have committed more.
          served
              .log()
              .confirmLeadership()
              .exceptionally(_ -> false)
              .thenCompose(
                  isLeader ->
                      isLeader
                          ? fill(answer, version, isolation, served, wanted)
                          : completedFuture(Errors.NOT_LEADER_OR_FOLLOWER));
      case Lookup.Served served -> fill(answer, version, isolation, served, wanted);
    };
  }

  private static CompletionStage<Errors> fill(
      ListOffsetsPartitionResponse answer,
      short version,
      Isolation isolation,
      Lookup.Served served,
      ListOffsetsPartition wanted) {
    Errors error = Partitions.checkEpoch(wanted.currentLeaderEpoch(), served.log().epoch());
    if (error != Errors.NONE) {
      return completedFuture(error);
    }
    return find(served, wanted.timestamp(), isolation)
        .handle(
            (found, failure) -> {
              ApiError denial = KafkaErrors.denial(failure);
              if (denial != null) {
                return denial.error();
              }
              if (failure != null) {
                String cause = LogReadException.from(failure).getMessage();
                LOG.atWarn()
                    .addKeyValue("partition", served.log().id())
                    .addKeyValue("cause", cause)
                    .log("an offset could not be looked up");
                return Errors.KAFKA_STORAGE_ERROR;
              }
              if (found.isPresent()) {
                answer.setOffset(found.get().offset()).setTimestamp(found.get().timestamp());
                if (version >= EPOCH_SINCE) {
                  answer.setLeaderEpoch(found.get().epoch());
                }
              }
              return Errors.NONE;
            });
  }

  private static CompletableFuture<Optional<RecordPosition>> find(
      Lookup.Served served, long timestamp, Isolation isolation) {
    PartitionLog log = served.log();
    if (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP) {
      return isolation == Isolation.READ_COMMITTED
          ? log.exactLastStableOffset().thenCompose(stable -> position(stable, log.epoch()))
          : position(log.highWatermark(), log.epoch());
    }
    if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP) {
      long start = log.logStartOffset();
      return position(start, Topology.epochAt(served.partition(), start));
    }
    if (timestamp == ListOffsetsRequest.MAX_TIMESTAMP) {
      return visible(log, isolation, log.maxTimestamp());
    }
    return timestamp < 0
        ? ofTiers(served, timestamp)
        : visible(log, isolation, log.firstAtOrAfter(timestamp));
  }

  /// As in Kafka, a topic that is not tiered has only an earliest local offset.
  private static CompletableFuture<Optional<RecordPosition>> ofTiers(
      Lookup.Served served, long timestamp) {
    PartitionTiers tiers = PartitionTiers.of(served.partition());
    long start = served.log().logStartOffset();
    long offset;
    if (timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
      offset = Math.max(start, tiers.localStartOffset());
    } else if (timestamp == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP) {
      offset = tiers.remoteSegments() == 0 ? -1 : tiers.uploadedEndOffset() - 1;
    } else {
      offset = served.topic().isTiered() ? Math.max(start, tiers.uploadedEndOffset()) : -1;
    }
    return offset < 0
        ? completedFuture(Optional.empty())
        : position(offset, Topology.epochAt(served.partition(), offset));
  }

  /// As in Kafka, a committed search finds nothing if its result is not stable yet.
  private static CompletableFuture<Optional<RecordPosition>> visible(
      PartitionLog log, Isolation isolation, CompletableFuture<Optional<RecordPosition>> search) {
    if (isolation == Isolation.READ_UNCOMMITTED) {
      return search;
    }
    return search.thenCompose(
        found ->
            log.exactLastStableOffset()
                .thenApply(stable -> found.filter(record -> record.offset() < stable)));
  }

  private static CompletableFuture<Optional<RecordPosition>> position(long offset, int epoch) {
    return completedFuture(
        Optional.of(new RecordPosition(offset, ListOffsetsResponse.UNKNOWN_TIMESTAMP, epoch)));
  }

  public void offsetsForLeaderEpoch(Call<OffsetsForLeaderEpochRequest> call) {
    OffsetForLeaderEpochResponseData data = new OffsetForLeaderEpochResponseData();
    for (OffsetForLeaderTopic topic : call.request().data().topics()) {
      OffsetForLeaderTopicResult answered =
          new OffsetForLeaderTopicResult().setTopic(topic.topic());
      for (OffsetForLeaderPartition partition : topic.partitions()) {
        answered.partitions().add(endOf(call, topic.topic(), partition));
      }
      data.topics().add(answered);
    }
    call.answer(new OffsetsForLeaderEpochResponse(data));
  }

  private EpochEndOffset endOf(Call<?> call, String topic, OffsetForLeaderPartition wanted) {
    EpochEndOffset answer = new EpochEndOffset().setPartition(wanted.partition());
    return switch (partitions.find(call, topic, wanted.partition())) {
      case Lookup.NotServed not -> answer.setErrorCode(not.error().code());
      case Lookup.Served(PartitionLog log, var _, var _) -> {
        Errors error = Partitions.checkEpoch(wanted.currentLeaderEpoch(), log.epoch());
        if (error != Errors.NONE) {
          yield answer.setErrorCode(error.code());
        }
        EpochEnd known = log.endOf(wanted.leaderEpoch());
        EpochEnd end = known == null ? UNKNOWN_END : known;
        yield answer.setLeaderEpoch(end.epoch()).setEndOffset(end.endOffset());
      }
    };
  }
}
