package io.floe.gateway.kafka.fetch;

import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.gateway.kafka.fetch.FetchTargets.Target;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.Partitions.Lookup;
import io.floe.gateway.kafka.session.FetchPart;
import io.floe.gateway.kafka.session.SessionFetch;
import io.floe.model.LogSlice;
import io.floe.model.NodeId;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.transaction.AbortedTransaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Builds one Fetch response within its byte limit.
///
/// Ownership: keeps the slices that are added to it until [#close]. Thread-safety: none.
final class FetchResponseBuilder implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FetchResponseBuilder.class);

  /// First versions with the current leader, and with its address beside it (KIP-951).
  private static final short LEADER_SINCE = 12;

  private static final short LEADER_ENDPOINT_SINCE = 16;

  /// Records up to this size are sent in one write with the response header. For larger ones,
  /// avoiding the copy is worth an extra system call.
  private static final int GATHER_BYTES_MAX = 64 << 10;

  private final Call<FetchRequest> call;
  private final SessionFetch session;
  private final int bytesMax;
  private final FetchTargets targets;
  private final FetchResponseData data = new FetchResponseData();
  private final List<LogSlice> slices = new ArrayList<>();
  private @Nullable FetchableTopicResponse topic;
  private long sizeBytes;

  FetchResponseBuilder(
      Call<FetchRequest> call, SessionFetch session, int bytesMax, FetchTargets targets) {
    this.targets = targets;
    this.call = call;
    this.session = session;
    this.bytesMax = bytesMax;
  }

  static FetchResponse sessionError(Errors error) {
    return FetchResponse.of(
        new FetchResponseData()
            .setErrorCode(error.code())
            .setSessionId(FetchMetadata.INVALID_SESSION_ID));
  }

  /// Whether the response has no records yet. Its first batch may exceed every limit.
  boolean isEmpty() {
    return sizeBytes == 0;
  }

  long recordBytes() {
    return sizeBytes;
  }

  /// The bytes that a part may still add; negative after an oversized first batch.
  int limitBytes(FetchPart part) {
    return (int) Math.min(part.bytesMax(), bytesMax - sizeBytes);
  }

  void addError(FetchPart part, Target.Refused refused) {
    PartitionData answer = failure(part, refused.error());
    if (refused.hint() != null) {
      hint(answer, refused.hint());
    }
    append(part, answer);
  }

  /// Sends the client to another replica. Adds no records, because librdkafka would drop them.
  void addRedirect(FetchPart part, PartitionLog log, NodeId node) {
    append(part, success(part, log, MemoryRecords.EMPTY).setPreferredReadReplica(node.value()));
  }

  void add(FetchPart part, PartitionLog log, LogRead read) {
    add(part, log, read, false);
  }

  /// @param isAtSealedEnd whether the batches may need a [LastOffset]
  void add(FetchPart part, PartitionLog log, LogRead read, boolean isAtSealedEnd) {
    PartitionData answer =
        switch (read) {
          case LogRead.Batches(LogSlice slice, var _, List<AbortedTransaction> aborts) -> {
            BaseRecords records = take(part, log, slice, isAtSealedEnd);
            PartitionData batches = success(part, log, records);
            yield aborts.isEmpty() || records.sizeInBytes() == 0
                ? batches
                : batches.setAbortedTransactions(aborted(aborts));
          }
          case LogRead.AtEnd(long end) ->
              success(part, log, acrossGap(part.offset(), end, log.epoch()));
          case LogRead.OutOfRange _ -> failure(part, Errors.OFFSET_OUT_OF_RANGE);
          case LogRead.Damaged damaged -> {
            LOG.atWarn()
                .addKeyValue("partition", log.id())
                .addKeyValue("offset", part.offset())
                .addKeyValue("cause", damaged.message())
                .log(
                    "fetch of a damaged range; the next readable offset is {}",
                    damaged.nextOffset());
            yield failure(part, Errors.CORRUPT_MESSAGE);
          }
          case LogRead.Failed failed -> {
            LOG.atWarn()
                .addKeyValue("partition", log.id())
                .addKeyValue("cause", failed.message())
                .log("a read failed");
            yield failure(part, Errors.KAFKA_STORAGE_ERROR);
          }
        };
    append(part, answer);
  }

  FetchResponse build() {
    SessionFetch.Head head = session.finish();
    if (head.error() != Errors.NONE) {
      close();
      return sessionError(head.error());
    }
    return FetchResponse.of(data.setSessionId(head.sessionId()));
  }

  /// The memory that the response's slices pin.
  long memoryBytes() {
    return slices.stream().mapToLong(LogSlice::memoryBytes).sum();
  }

  @Override
  public void close() {
    slices.forEach(LogSlice::close);
    slices.clear();
  }

  private void append(FetchPart part, PartitionData answer) {
    int recordBytes = answer.records().sizeInBytes();
    sizeBytes += recordBytes;
    if (!session.isWanted(part, answer, recordBytes > 0)) {
      return;
    }
    if (topic == null
        || !topic.topicId().equals(part.topicId())
        || !topic.topic().equals(part.topicName())) {
      topic = new FetchableTopicResponse().setTopic(part.topicName()).setTopicId(part.topicId());
      data.responses().add(topic);
    }
    topic.partitions().add(answer);
  }

  private BaseRecords take(
      FetchPart part, PartitionLog log, LogSlice slice, boolean isAtSealedEnd) {
    if (slice.sizeBytes() > limitBytes(part) && !isEmpty()) {
      // The slice's first batch does not fit. A later response will start with it.
      slice.close();
      return MemoryRecords.EMPTY;
    }
    slices.add(slice);
    targets.countSent(call, log, slice.sizeBytes());
    try {
      BaseRecords adapted = null;
      if (isAtSealedEnd) {
        adapted = LastOffset.replacingEmptyTail(call.version(), slice.asBuffer());
      } else if (call.version() == LastOffset.KAFKA_GO_VERSION && slice.mayHaveEmptyRun()) {
        adapted = EmptyBatches.withoutRuns(slice.asBuffer());
      }
      if (adapted != null) {
        return adapted;
      }
      if (slice.sizeBytes() <= GATHER_BYTES_MAX) {
        return MemoryRecords.readableRecords(slice.asBuffer());
      }
      if (call.exchange().session().listener().hasTls()) {
        // TLS cannot use sendfile, and the network thread must not wait for the disk.
        return new BufferRecords(slice.asBuffers(), slice.sizeBytes());
      }
    } catch (IOException e) {
      // Sending will fail in the same way, and close the connection.
      LOG.atWarn().addKeyValue("cause", e.getMessage()).log("a read failed");
    }
    return new SliceRecords(slice);
  }

  /// Moves a client across a gap at the end of the log.
  private MemoryRecords acrossGap(long offset, long end, int epoch) {
    return offset < end && LastOffset.isSentIn(call.version())
        ? MemoryRecords.readableRecords(LastOffset.batch(call.version(), end, epoch))
        : MemoryRecords.EMPTY;
  }

  /// In the order of their first offsets, which some clients rely on.
  private static List<FetchResponseData.AbortedTransaction> aborted(
      List<AbortedTransaction> aborts) {
    return aborts.stream()
        .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
        .map(
            abort ->
                new FetchResponseData.AbortedTransaction()
                    .setProducerId(abort.producerId())
                    .setFirstOffset(abort.firstOffset()))
        .toList();
  }

  /// Loads the positions after the read, so that they are never below the records' end, and the
  /// last stable offset first, so that it is never above the high watermark.
  private static PartitionData success(FetchPart part, PartitionLog log, BaseRecords records) {
    long lastStableOffset = log.lastStableOffset();
    long highWatermark = log.highWatermark();
    return new PartitionData()
        .setPartitionIndex(part.index())
        .setRecords(records)
        .setHighWatermark(highWatermark)
        .setLastStableOffset(lastStableOffset)
        .setLogStartOffset(log.logStartOffset())
        .setAbortedTransactions(List.of());
  }

  private static PartitionData failure(FetchPart part, Errors error) {
    return new PartitionData()
        .setPartitionIndex(part.index())
        .setRecords(MemoryRecords.EMPTY)
        .setErrorCode(error.code())
        .setHighWatermark(FetchResponse.INVALID_HIGH_WATERMARK)
        .setLastStableOffset(FetchResponse.INVALID_LAST_STABLE_OFFSET)
        .setLogStartOffset(FetchResponse.INVALID_LOG_START_OFFSET)
        .setAbortedTransactions(null);
  }

  private void hint(PartitionData answer, Lookup.NotServed not) {
    NodeRecord leader = not.leader();
    if (leader == null) {
      return;
    }
    if (call.version() < LEADER_SINCE) {
      // librdkafka before 2.1 leaves a removed replica only when the leader changes, or after 5
      // minutes. It does follow this field, despite the error.
      if (call.version() >= FetchTargets.FOLLOWER_SINCE
          && !call.request().data().rackId().isEmpty()
          && leader.hasListener(call.listener())
          && !not.isLeaderNew()) {
        answer.setPreferredReadReplica(leader.id().value());
      }
      return;
    }
    answer.setCurrentLeader(
        new LeaderIdAndEpoch().setLeaderId(leader.id().value()).setLeaderEpoch(not.leaderEpoch()));
    KafkaEndpoint endpoint = leader.kafkaEndpoint(call.listener());
    if (call.version() >= LEADER_ENDPOINT_SINCE
        && endpoint != null
        && data.nodeEndpoints().find(leader.id().value()) == null) {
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
