package io.floe.gateway.kafka.share;

import io.floe.actors.log.LogService;
import io.floe.api.log.Log;
import io.floe.api.security.Quotas;
import io.floe.api.share.ShareError;
import io.floe.api.share.ShareException;
import io.floe.api.share.ShareFetch;
import io.floe.api.share.ShareSession;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.gateway.network.ResponseMemory;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.model.PartitionId;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.QuotaKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/// ShareFetch and ShareAcknowledge. Acknowledgements take effect when they arrive. A fetch begins
/// in its turn on the connection, and is answered once its acknowledgements are committed.
///
/// Thread-safety: any thread.
public final class ShareFetchRequests {
  /// Each attempt reserves this much response memory, because it cannot know what it will find.
  private static final int RESPONSE_BYTES_MAX = 4 << 20;

  private static final byte BATCH_OPTIMIZED = 0;
  private static final byte RECORD_LIMIT = 1;

  private final Log log;
  private final GatewaySettings settings;
  private final ResponseMemory memory;
  private final ScheduledExecutorService timer;
  private final KafkaShareSessions sessions;
  private final Set<ShareFetch> waiting = ConcurrentHashMap.newKeySet();
  private volatile boolean isShuttingDown;

  public ShareFetchRequests(
      LogService node,
      GatewaySettings settings,
      ResponseMemory memory,
      ScheduledExecutorService timer) {
    this.log = node.log();
    this.settings = settings;
    this.memory = memory;
    this.timer = timer;
    sessions = new KafkaShareSessions(() -> node.groups().shareGroups());
  }

  /// Completes all waiting fetches, and lets no new one wait.
  public void beginShutdown() {
    isShuttingDown = true;
    waiting.forEach(ShareFetch::expire);
  }

  public void fetch(Call<ShareFetchRequest> call) {
    ShareFetchRequestData request = call.request().data();
    int epoch = request.shareSessionEpoch();
    List<PartitionId> added = new ArrayList<>();
    Map<PartitionId, Consumer<Acknowledgements>> batches = new LinkedHashMap<>();
    for (var topic : request.topics()) {
      for (var partition : topic.partitions()) {
        PartitionId id = id(topic.topicId(), partition.partitionIndex());
        added.add(id);
        if (!partition.acknowledgementBatches().isEmpty()) {
          batches.put(
              id,
              all ->
                  partition
                      .acknowledgementBatches()
                      .forEach(
                          each ->
                              all.add(
                                  each.firstOffset(), each.lastOffset(), each.acknowledgeTypes())));
        }
      }
    }
    List<PartitionId> forgotten = new ArrayList<>();
    for (var topic : request.forgottenTopicsData()) {
      topic.partitions().forEach(index -> forgotten.add(id(topic.topicId(), index)));
    }
    check(request, !batches.isEmpty());
    KafkaShareSessions.Open open;
    try {
      open = sessions.begin(call, request.groupId(), request.memberId(), epoch);
    } catch (ShareException refusal) {
      refuse(call, refusal);
      return;
    }
    boolean isFinal = epoch == ShareRequestMetadata.FINAL_EPOCH;
    List<PartitionId> partitions = isFinal ? List.of() : sessions.update(open, added, forgotten);
    var acknowledged = acknowledge(call, open.session(), batches, request.isRenewAck(), isFinal);
    List<PartitionId> named = epoch == ShareRequestMetadata.INITIAL_EPOCH ? partitions : List.of();
    call.inTurn(() -> fetch(call, open.session(), partitions, named, acknowledged));
  }

  private static PartitionId id(Uuid topicId, int index) {
    if (index < 0) {
      throw new InvalidRequestException("partition " + index + " is negative");
    }
    return new PartitionId(Topology.topicId(topicId), index);
  }

  private static void check(ShareFetchRequestData request, boolean hasAcknowledgements) {
    if (request.isRenewAck()
        && (request.maxBytes() | request.minBytes() | request.maxRecords() | request.maxWaitMs())
            != 0) {
      throw new InvalidRequestException("a fetch that renews locks must ask for no records");
    }
    if (hasAcknowledgements && request.shareSessionEpoch() == ShareRequestMetadata.INITIAL_EPOCH) {
      throw new InvalidRequestException("the first request of a session cannot acknowledge");
    }
    byte mode = request.shareAcquireMode();
    if (mode != BATCH_OPTIMIZED && mode != RECORD_LIMIT) {
      throw new InvalidRequestException("acquire mode " + mode + " does not exist");
    }
  }

  /// A client asks again at once when there are too many sessions, so that error waits.
  private void refuse(Call<ShareFetchRequest> call, ShareException refusal) {
    Runnable answer = () -> call.refuse(ShareResponses.errorOf(refusal).exception());
    if (refusal.error() == ShareError.SESSION_LIMIT) {
      long waitNanos = TimeUnit.MILLISECONDS.toNanos(waitMillis(call));
      call.onDeadline(System.nanoTime() + waitNanos, answer);
    } else {
      answer.run();
    }
  }

  private boolean isDenied(Call<?> call, PartitionId id) {
    TopicRecord topic = log.metadata().topic(id.topic());
    return topic != null && !call.rights().mayUseTopic(topic.name());
  }

  private long waitMillis(Call<ShareFetchRequest> call) {
    return Math.min(call.request().maxWait(), settings.fetchWaitMax().toMillis());
  }

  private void fetch(
      Call<ShareFetchRequest> call,
      ShareSession session,
      List<PartitionId> partitions,
      List<PartitionId> named,
      CompletableFuture<Map<PartitionId, Optional<Throwable>>> acknowledged) {
    ShareFetchRequestData request = call.request().data();
    // As for Fetch: a client over its quota gets no records, and none gets more than a second's.
    boolean isThrottled = call.charge(QuotaKind.FETCH_BYTES, 0) || call.time().isExceeded();
    Quotas quotas = call.exchange().session().listener().security().quotas();
    double rate = Math.ceil(quotas.rate(call.caller(), QuotaKind.FETCH_BYTES));
    int limit = (int) Math.min(Math.min(settings.fetchBytesMax(), RESPONSE_BYTES_MAX), rate);
    Map<PartitionId, Throwable> failures = new HashMap<>();
    List<PartitionId> permitted = new ArrayList<>();
    for (PartitionId id : partitions) {
      if (isDenied(call, id)) {
        failures.put(id, Errors.TOPIC_AUTHORIZATION_FAILED.exception());
      } else {
        permitted.add(id);
      }
    }
    BudgetedSession budgeted = new BudgetedSession(session, memory, timer);
    ShareFetch fetch =
        ShareFetch.start(
            budgeted,
            new ShareFetch.Request(
                permitted,
                isThrottled || permitted.isEmpty() ? 0 : request.maxRecords(),
                request.shareAcquireMode() == BATCH_OPTIMIZED,
                request.minBytes(),
                Math.min(request.maxBytes(), limit),
                failures.isEmpty() ? waitMillis(call) : 0,
                true),
            timer);
    waiting.add(fetch);
    call.exchange().onAbandoned(fetch::expire);
    if (isShuttingDown) {
      fetch.expire();
    }
    call.whenComplete(
        fetch.result().thenCombine(acknowledged, (fetched, _) -> fetched),
        (fetched, failure) -> {
          waiting.remove(fetch);
          if (failure != null) {
            budgeted.release();
            call.refuse(ShareResponses.errorOf(failure).exception());
            return;
          }
          call.charge(QuotaKind.FETCH_BYTES, fetched.sizeBytes());
          failures.putAll(fetched.failures());
          call.answer(
              new ShareResponses(log, call.listener())
                  .fetch(
                      named,
                      new ShareFetch.Result(fetched.records(), failures),
                      acknowledged.join(),
                      session.lockMillis()),
              budgeted::release);
        });
  }

  public void acknowledge(Call<ShareAcknowledgeRequest> call) {
    ShareAcknowledgeRequestData request = call.request().data();
    int epoch = request.shareSessionEpoch();
    if (epoch == ShareRequestMetadata.INITIAL_EPOCH) {
      throw Errors.INVALID_SHARE_SESSION_EPOCH.exception();
    }
    Map<PartitionId, Consumer<Acknowledgements>> batches = new LinkedHashMap<>();
    for (var topic : request.topics()) {
      for (var partition : topic.partitions()) {
        batches.put(
            id(topic.topicId(), partition.partitionIndex()),
            all ->
                partition
                    .acknowledgementBatches()
                    .forEach(
                        each ->
                            all.add(
                                each.firstOffset(), each.lastOffset(), each.acknowledgeTypes())));
      }
    }
    ShareSession session =
        sessions.begin(call, request.groupId(), request.memberId(), epoch).session();
    call.answerWhen(
        acknowledge(
            call,
            session,
            batches,
            request.isRenewAck(),
            epoch == ShareRequestMetadata.FINAL_EPOCH),
        outcomes ->
            new ShareResponses(log, call.listener()).acknowledge(outcomes, session.lockMillis()));
  }

  /// Applies each partition's acknowledgements now, and then closes the session if it ends.
  ///
  /// @return each partition's failure, if any; never fails
  private CompletableFuture<Map<PartitionId, Optional<Throwable>>> acknowledge(
      Call<?> call,
      ShareSession session,
      Map<PartitionId, Consumer<Acknowledgements>> batches,
      boolean mayRenew,
      boolean endsSession) {
    Map<PartitionId, CompletableFuture<Optional<Throwable>>> outcomes = new LinkedHashMap<>();
    batches.forEach(
        (id, collect) ->
            outcomes.put(
                id,
                CompletableFuture.completedFuture(new Acknowledgements(mayRenew))
                    .thenCompose(
                        all -> {
                          if (isDenied(call, id)) {
                            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception();
                          }
                          collect.accept(all);
                          return session.acknowledge(id, all.ranges());
                        })
                    .handle((_, failure) -> Optional.ofNullable(failure))));
    if (endsSession) {
      session.close();
    }
    return CompletableFuture.allOf(outcomes.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(
            _ -> {
              Map<PartitionId, Optional<Throwable>> failures = new LinkedHashMap<>();
              outcomes.forEach((id, outcome) -> failures.put(id, outcome.join()));
              return failures;
            });
  }
}
