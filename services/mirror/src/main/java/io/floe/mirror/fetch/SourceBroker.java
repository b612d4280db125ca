package io.floe.mirror.fetch;

import io.floe.mirror.core.FetchWait;
import io.floe.mirror.core.FetchedBatches;
import io.floe.mirror.core.MirrorCore;
import io.floe.mirror.core.MirrorCore.Kind;
import io.floe.mirror.core.MirrorCore.Request;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/// Sends the requests of the partitions that one source broker leads, one request at a time, and
/// hands each core its part of the response.
///
/// Thread-safety: belongs to the fetcher's job.
final class SourceBroker {
  /// While a partition is left out, a long wait would delay its next fetch.
  private static final int BUSY_WAIT_MILLIS = 5;

  /// The other partitions get this multiple of the time that a fetch of one alone has taken.
  private static final int SHARED_TIME_FACTOR = 4;

  private static final long SHARED_NANOS_MIN = 1_000_000_000;
  private static final int PARTITION_BYTES_MIN = 1 << 20;

  final Node node;
  final List<PartitionCopy> copies = new ArrayList<>();

  private final Shared shared;
  private final FetchSessionHandler session;
  private final Map<TopicPartition, Asked> asked = new LinkedHashMap<>();
  private FetchMemory.@Nullable Lease lease;
  private int rotation;
  private long nextOwnFetchNanos = System.nanoTime();

  /// What the brokers of one fetcher share.
  ///
  /// @param onStale asks for the source's metadata again
  record Shared(
      SourceClient client,
      FetchMemory memory,
      RateLimit rate,
      LongAdder fetchedBytes,
      Runnable onStale) {}

  /// A fetch in flight.
  ///
  /// @param isOwn whether it has only one partition, to find out if the source has a batch there
  private record Sent(FetchMemory.Lease memory, long nanos, int waitMillis, boolean isOwn) {}

  private record Asked(PartitionCopy copy, Request request) {}

  SourceBroker(Node node, Shared shared) {
    this.node = node;
    this.shared = shared;
    session = new FetchSessionHandler(new LogContext(), node.id());
  }

  boolean isIdle() {
    return asked.isEmpty();
  }

  void send(long nowNanos) {
    if (!isIdle() || copies.isEmpty()) {
      return;
    }
    if (shared.client().hasFailed(node)) {
      loseLeaders("cannot reach the source's broker " + node.host() + ":" + node.port());
    }
    if (!shared.client().isReady(node)) {
      return;
    }
    // Without a session, a broker serves the first partitions first.
    Collections.rotate(copies, rotation);
    rotation = 0;
    Map<Kind, List<Asked>> wanted = new EnumMap<>(Kind.class);
    boolean isBusy = false;
    for (PartitionCopy copy : copies) {
      Request request = copy.core.next(nowNanos);
      isBusy |= copy.core.isBusy();
      if (request != null) {
        wanted
            .computeIfAbsent(request.kind(), _ -> new ArrayList<>())
            .add(new Asked(copy, request));
      }
    }
    List<Asked> checks = wanted.get(Kind.EPOCH_END);
    List<Asked> starts = wanted.get(Kind.LOG_START);
    List<Asked> fetches = wanted.get(Kind.FETCH);
    if (checks != null) {
      askEpochEnds(checks);
    } else if (starts != null) {
      askLogStarts(starts);
    } else if (fetches != null && shared.rate().allows(nowNanos)) {
      fetch(fetches, isBusy, nowNanos);
    }
  }

  private void askEpochEnds(List<Asked> checks) {
    OffsetForLeaderTopicCollection topics = new OffsetForLeaderTopicCollection();
    byTopic(checks)
        .forEach(
            (topic, own) ->
                topics.add(
                    new OffsetForLeaderTopic()
                        .setTopic(topic)
                        .setPartitions(
                            own.stream()
                                .map(
                                    each ->
                                        new OffsetForLeaderPartition()
                                            .setPartition(each.copy().name.partition())
                                            .setCurrentLeaderEpoch(each.request().leaderEpoch())
                                            .setLeaderEpoch((int) each.request().value()))
                                .toList())));
    ask(
        checks,
        OffsetsForLeaderEpochRequest.Builder.forConsumer(topics),
        (response, now) -> {
          for (var topic :
              ((OffsetsForLeaderEpochResponse) response.responseBody()).data().topics()) {
            for (var end : topic.partitions()) {
              Asked each =
                  succeeded(
                      new TopicPartition(topic.topic(), end.partition()), end.errorCode(), now);
              if (each != null) {
                each.copy().core.epochEnds(each.request(), end.leaderEpoch(), end.endOffset());
              }
            }
          }
        });
  }

  private void askLogStarts(List<Asked> starts) {
    List<ListOffsetsTopic> topics = new ArrayList<>();
    byTopic(starts)
        .forEach(
            (topic, own) ->
                topics.add(
                    new ListOffsetsTopic()
                        .setName(topic)
                        .setPartitions(
                            own.stream()
                                .map(
                                    each ->
                                        new ListOffsetsPartition()
                                            .setPartitionIndex(each.copy().name.partition())
                                            .setCurrentLeaderEpoch(each.request().leaderEpoch())
                                            .setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP))
                                .toList())));
    ask(
        starts,
        ListOffsetsRequest.Builder.forConsumer(false, IsolationLevel.READ_UNCOMMITTED)
            .setTargetTimes(topics),
        (response, now) -> {
          for (var topic : ((ListOffsetsResponse) response.responseBody()).topics()) {
            for (var start : topic.partitions()) {
              Asked each =
                  succeeded(
                      new TopicPartition(topic.name(), start.partitionIndex()),
                      start.errorCode(),
                      now);
              if (each != null) {
                each.copy().core.logStarts(each.request(), start.offset(), now);
              }
            }
          }
        });
  }

  private static Map<String, List<Asked>> byTopic(List<Asked> all) {
    return all.stream().collect(Collectors.groupingBy(each -> each.copy().name.topic()));
  }

  private void fetch(List<Asked> due, boolean isBusy, long sentNanos) {
    Optional<Asked> own =
        due.size() == 1 || sentNanos - nextOwnFetchNanos < 0
            ? Optional.empty()
            : due.stream()
                .filter(each -> each.copy().needsOwnFetch())
                .min(Comparator.comparingInt(each -> each.copy().ownFetches));
    own.ifPresent(each -> each.copy().ownFetches++);
    List<Asked> fetches = own.map(List::of).orElse(due);
    int waitMillis =
        isBusy && own.isEmpty()
            ? BUSY_WAIT_MILLIS
            : fetches.stream().mapToInt(each -> each.copy().wait.millis()).max().orElseThrow();
    int bytes = shared.rate().fetchBytes(shared.memory().fetchBytes());
    FetchMemory.Lease reserved = shared.memory().reserve(bytes);
    if (reserved == null) {
      return;
    }
    lease = reserved;
    int partitionBytes = Math.min(bytes, Math.max(PARTITION_BYTES_MIN, bytes / copies.size()));
    FetchSessionHandler.Builder builder = session.newBuilder(fetches.size(), false);
    for (Asked each : fetches) {
      Optional<Integer> epoch =
          Optional.of(each.request().leaderEpoch()).filter(known -> known >= 0);
      builder.add(
          each.copy().name,
          new FetchRequest.PartitionData(
              each.copy().sourceId,
              each.request().value(),
              FetchRequest.INVALID_LOG_START_OFFSET,
              partitionBytes,
              epoch));
    }
    FetchSessionHandler.FetchRequestData data = builder.build();
    short version = data.canUseTopicIds() ? ApiKeys.FETCH.latestVersion() : (short) 12;
    FetchRequest.Builder request =
        FetchRequest.Builder.forConsumer(version, waitMillis, 1, data.toSend())
            .isolationLevel(IsolationLevel.READ_COMMITTED)
            .setMaxBytes(bytes)
            .metadata(data.metadata())
            .removed(data.toForget())
            .replaced(data.toReplace());
    Sent sent = new Sent(reserved, sentNanos, waitMillis, own.isPresent());
    ask(fetches, request, (response, now) -> fetched(response, sent, now));
  }

  private void fetched(ClientResponse response, Sent sent, long nowNanos) {
    FetchResponse body = (FetchResponse) response.responseBody();
    short version = response.requestHeader().apiVersion();
    if (!session.handleResponse(body, version)) {
      shared.onStale().run();
      return;
    }
    var parts = body.responseData(session.sessionTopicNames(), version);
    long bytes = parts.values().stream().mapToLong(FetchResponse::recordsSize).sum();
    sent.memory().resize(bytes);
    shared.fetchedBytes().add(bytes);
    shared.rate().charge(bytes, sent.nanos());
    rotation = body.sessionId() == FetchMetadata.INVALID_SESSION_ID ? -1 : 0;
    long tookNanos = nowNanos - sent.nanos();
    if (sent.isOwn()) {
      nextOwnFetchNanos = nowNanos + Math.max(SHARED_NANOS_MIN, SHARED_TIME_FACTOR * tookNanos);
    }
    parts.forEach((name, part) -> fetched(name, part, sent.memory(), nowNanos));
    // The rest have no batch. A session also leaves out those of which nothing else has changed.
    boolean hadTime = sent.waitMillis() >= FetchWait.MILLIS_MIN && body.throttleTimeMs() == 0;
    boolean isEmpty = hadTime && bytes == 0;
    boolean hasWaited = isEmpty || (hadTime && tookNanos / 1_000_000 >= sent.waitMillis());
    for (Asked each : asked.values()) {
      PartitionCopy copy = each.copy();
      boolean isBehind = copy.isBehind(each.request().value());
      copy.wait.missed(isBehind, hasWaited);
      if (isBehind && isEmpty) {
        copy.foundNothing(each.request(), nowNanos);
      } else {
        copy.core.unchanged(each.request());
      }
      copy.contacted(nowNanos);
    }
    asked.clear();
  }

  private void fetched(
      TopicPartition name,
      FetchResponseData.PartitionData part,
      FetchMemory.Lease memory,
      long nowNanos) {
    Asked each = succeeded(name, part.errorCode(), nowNanos);
    if (each == null) {
      return;
    }
    ByteBuffer batches = ((MemoryRecords) FetchResponse.recordsOrFail(part)).buffer();
    PartitionCopy copy = each.copy();
    copy.observed(part.logStartOffset(), part.lastStableOffset(), part.highWatermark(), nowNanos);
    if (!batches.hasRemaining()) {
      asked.put(name, each);
      return;
    }
    List<FetchedBatches.Abort> aborts =
        part.abortedTransactions() == null
            ? List.of()
            : part.abortedTransactions().stream()
                .map(abort -> new FetchedBatches.Abort(abort.producerId(), abort.firstOffset()))
                .toList();
    copy.core.fetched(
        each.request(),
        new FetchedBatches(batches, aborts, part.highWatermark()),
        memory.share(),
        nowNanos);
    copy.wait.found(copy.isBehind(copy.core.position()));
    copy.contacted(nowNanos);
  }

  /// Takes a partition out of the request in flight. Returns it unless it has an error.
  private @Nullable Asked succeeded(TopicPartition name, short errorCode, long nowNanos) {
    Asked each = asked.remove(name);
    Errors error = Errors.forCode(errorCode);
    if (each == null || error == Errors.NONE) {
      return each;
    }
    MirrorCore core = each.copy().core;
    switch (error) {
      case OFFSET_OUT_OF_RANGE -> {
        each.copy().problem("the source does not have offset " + each.request().value());
        core.outOfRange(each.request());
      }
      case CORRUPT_MESSAGE -> core.corrupt(each.request(), nowNanos);
      default -> {
        core.requestFailed(each.request(), nowNanos);
        each.copy()
            .lostLeader(
                error == Errors.TOPIC_AUTHORIZATION_FAILED
                    ? "the source's user needs Read on it"
                    : "the source answers " + error);
        shared.onStale().run();
      }
    }
    return null;
  }

  private void ask(
      List<Asked> partitions,
      AbstractRequest.Builder<?> request,
      ObjLongConsumer<ClientResponse> onResponse) {
    for (Asked each : partitions) {
      each.copy().core.sent();
      asked.put(each.copy().name, each);
    }
    shared
        .client()
        .send(
            node,
            request,
            response -> {
              try {
                if (response.hasResponse()) {
                  onResponse.accept(response, System.nanoTime());
                } else {
                  String problem =
                      response.versionMismatch() == null
                          ? "lost the connection to the source's broker "
                              + node.host()
                              + ":"
                              + node.port()
                          : "the source is too old: " + response.versionMismatch().getMessage();
                  session.handleError(new DisconnectException(problem));
                  loseLeaders(problem);
                }
              } finally {
                abandon();
              }
            });
  }

  /// Another process may answer at this address next, so its metadata is read first.
  private void loseLeaders(String problem) {
    copies.forEach(copy -> copy.lostLeader(problem));
    copies.clear();
    shared.onStale().run();
  }

  /// Gives up what is left of the request in flight.
  void abandon() {
    long now = System.nanoTime();
    asked.values().forEach(each -> each.copy().core.requestFailed(each.request(), now));
    asked.clear();
    if (lease != null) {
      lease.release();
      lease = null;
    }
  }
}
