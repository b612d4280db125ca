package io.floe.client;

import io.floe.api.log.AppendResult;
import io.floe.client.ProducerException.Reason;
import io.floe.client.ProducerMessage.Envelope;
import io.floe.client.ProducerMessage.RecordMetadata;
import io.floe.client.ProducerMessage.Results;
import io.floe.model.Exhaustive;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.RecordHeader;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionError;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.jspecify.annotations.Nullable;

/// One run of a producer. It adds each envelope's records to their partitions' [BatchQueue]s, sends
/// the batches, and emits results in the order of the envelopes.
///
/// Thread-safety: the stage's own callbacks only. Responses return through an [AsyncCallback],
/// which drops messages after the stage has stopped.
@SuppressWarnings("serial") // The lambdas for Pekko are serializable, but never serialized.
sealed class ProducerLogic<K, V, P extends @Nullable Object> extends TimerGraphStageLogic
    permits TransactionalLogic {
  private static final Object LINGER = new Object();
  private static final Object EXPIRY = new Object();
  private static final Duration EXPIRY_CHECK_MAX = Duration.ofSeconds(1);
  private static final int EXPIRY_CHECKS = 4;

  private record Response(BatchQueue queue, BatchQueue.Batch batch, AppendOutcome outcome) {}

  private record ProducerIdResult(@Nullable Long id, @Nullable Throwable failure) {}

  private final Inlet<Envelope<K, V, P>> in;
  private final Outlet<Results<K, V, P>> out;
  private final ProducerSettings<K, V> settings;
  private final LogClient log;
  private final BatchBuilder builder;
  private final AsyncCallback<Response> responses;
  private final AsyncCallback<ProducerIdResult> producerIdResults;
  private final AsyncCallback<Boolean> refreshed;
  private final AsyncCallback<Throwable> denied;

  private final ArrayDeque<PendingEnvelope<K, V, P>> pending = new ArrayDeque<>();
  private final Map<PartitionId, BatchQueue> queues = new HashMap<>();
  private final Targets targets;
  private final @Nullable String transactionalId;
  private @Nullable ProducerIdentity producer;
  private long bufferedBytes;

  /// An envelope that waits for a metadata refresh, or for the end of a pause.
  private @Nullable Envelope<K, V, P> held;

  private boolean isRefreshing;
  private boolean isFailing;
  private boolean isFinishing;
  private @Nullable Throwable upstreamFailure;

  /// @param transactionalId null for a producer without transactions
  ProducerLogic(
      FlowShape<Envelope<K, V, P>, Results<K, V, P>> shape,
      LogClient log,
      ProducerSettings<K, V> settings,
      @Nullable String transactionalId) {
    super(shape);
    this.transactionalId = transactionalId;
    this.targets = new Targets(log, settings);
    this.in = shape.in();
    this.out = shape.out();
    this.settings = settings;
    this.log = log;
    this.builder = new BatchBuilder(settings.compression(), settings.batchBytesMax());
    this.responses = createAsyncCallback(this::onResponse);
    this.producerIdResults = createAsyncCallback(this::onProducerId);
    this.refreshed = createAsyncCallback(any -> onRefreshed());
    this.denied = createAsyncCallback(this::fail);
    setHandlers(
        in,
        out,
        new AbstractInOutHandler() {
          @Override
          public void onPush() {
            Envelope<K, V, P> envelope = grab(in);
            held = envelope;
            if (!isKnown(envelope)) {
              isRefreshing = true;
              refreshFor(envelope);
            }
            proceed();
          }

          @Override
          public void onPull() {
            proceed();
          }

          @Override
          public void onUpstreamFinish() {
            finish();
          }

          @Override
          public void onUpstreamFailure(Throwable failure) {
            upstreamFailed(failure);
          }
        });
  }

  @Override
  public void preStart() {
    requestIdentity();
    Duration quarter = settings.deliveryTimeout().dividedBy(EXPIRY_CHECKS);
    Duration check = quarter.compareTo(EXPIRY_CHECK_MAX) < 0 ? quarter : EXPIRY_CHECK_MAX;
    scheduleWithFixedDelay(EXPIRY, check, check);
  }

  // ---- what a transactional producer changes

  /// Leads to [#start] or [#fail].
  void requestIdentity() {
    log.nextProducerId()
        .whenComplete((id, failure) -> producerIdResults.invoke(new ProducerIdResult(id, failure)));
  }

  /// An envelope's records are about to be queued. An exception fails the stream.
  void taking(Envelope<K, V, P> envelope) {}

  /// Whether to take no envelope, and to send batches that are not full.
  boolean isPaused() {
    return false;
  }

  /// Runs after every change of state. Returns whether the stage may complete as far as the
  /// subclass is concerned.
  ///
  /// @param isLast no further envelope will be taken
  boolean advance(boolean isLast) {
    return true;
  }

  void upstreamFailed(Throwable failure) {
    upstreamFailure = failure;
    finish();
  }

  /// The exception for a refusal that cannot be retried.
  RuntimeException refused(TopicPartition partition, Reason reason, AppendResult.Refused refused) {
    return new ProducerException(
        reason, partition.topic(), partition.partition(), refused.message());
  }

  /// Called once, and must lead to `failStage`.
  void failed(Throwable cause) {
    failStage(cause);
  }

  // ---- what both use

  /// Writes as this producer from now on, with sequences from 0. Everything must be acknowledged.
  final void start(ProducerIdentity identity) {
    producer = identity;
    queues.clear();
    proceed();
  }

  final boolean isAllAcknowledged() {
    return bufferedBytes == 0;
  }

  final void sendAll() {
    queues.values().forEach(this::send);
  }

  final void fail(Throwable cause) {
    if (!isFailing) {
      isFailing = true;
      failed(cause);
    }
  }

  /// Whether the metadata has all of the envelope's topics and partitions. If not, it may be stale.
  private boolean isKnown(Envelope<K, V, P> envelope) {
    TopicsSnapshot topics = log.topics();
    for (ProducerRecord<K, V> record : new PendingEnvelope<>(envelope).records()) {
      TopicInfo topic = topics.topic(record.topic());
      Integer partition = record.partition();
      if (topic == null || (partition != null && partition >= topic.partitions())) {
        return false;
      }
    }
    return true;
  }

  private void refreshFor(Envelope<K, V, P> envelope) {
    Set<String> topics = new HashSet<>();
    new PendingEnvelope<>(envelope).records().forEach(record -> topics.add(record.topic()));
    log.refreshed(topics)
        .whenComplete(
            (done, failure) -> {
              ClientSecurityException refusal = ClientErrors.refusal(failure);
              if (refusal == null) {
                refreshed.invoke(true);
              } else {
                denied.invoke(refusal);
              }
            });
  }

  private void onRefreshed() {
    isRefreshing = false;
    proceed();
  }

  private void takeHeld() {
    Envelope<K, V, P> envelope = held;
    if (envelope == null || isRefreshing || isFailing || isPaused()) {
      return;
    }
    held = null;
    try {
      take(envelope);
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void onProducerId(ProducerIdResult reply) {
    Long id = reply.id();
    ClientSecurityException refusal = ClientErrors.refusal(reply.failure());
    if (refusal != null) {
      fail(refusal);
      return;
    }
    if (id == null) {
      fail(
          new ProducerException(
              Reason.NO_PRODUCER_ID,
              "",
              -1,
              "cannot allocate a producer id: " + reply.failure(),
              reply.failure()));
      return;
    }
    start(new ProducerIdentity(id, (short) 0));
  }

  private void finish() {
    isFinishing = true;
    sendAll();
    proceed();
  }

  @Override
  public void onTimer(Object key) {
    if (key instanceof BatchQueue queue) {
      queue.isBackingOff = false;
      queue.hasRetries = false;
      send(queue);
    } else if (key == LINGER) {
      sendAll();
      scheduleLinger();
    } else {
      expire();
    }
  }

  /// Takes a held envelope, emits a completed result, pulls if there is room, and stops when
  /// everything is done.
  final void proceed() {
    takeHeld();
    if (isFailing) {
      return;
    }
    PendingEnvelope<K, V, P> head = pending.peek();
    if (head != null && head.isComplete() && isAvailable(out)) {
      pending.remove();
      push(out, head.results());
    }
    boolean isLast = isFinishing && held == null;
    if (advance(isLast) && isLast && pending.isEmpty()) {
      if (upstreamFailure == null) {
        completeStage();
      } else {
        failStage(upstreamFailure);
      }
    } else if (producer != null
        && pending.size() < settings.parallelism()
        && bufferedBytes < settings.bufferBytesMax()
        && held == null
        && !isClosed(in)
        && !hasBeenPulled(in)) {
      pull(in);
    }
  }

  private void take(Envelope<K, V, P> envelope) {
    taking(envelope);
    PendingEnvelope<K, V, P> taken = new PendingEnvelope<>(envelope);
    pending.add(taken);
    int part = 0;
    for (ProducerRecord<K, V> record : taken.records()) {
      take(taken, part++, record);
    }
  }

  private void take(PendingEnvelope<K, V, P> envelope, int part, ProducerRecord<K, V> record) {
    String topic = record.topic();
    K key = record.key();
    V value = record.value();
    byte[] keyBytes = key == null ? null : settings.keySerializer().serialize(topic, key);
    byte[] valueBytes = value == null ? null : settings.valueSerializer().serialize(topic, value);
    Long timestamp = record.timestamp();
    BatchQueue.Item item =
        new BatchQueue.Item(
            envelope,
            part,
            timestamp == null ? System.currentTimeMillis() : timestamp,
            keyBytes == null ? null : ByteBuffer.wrap(keyBytes),
            valueBytes == null ? null : ByteBuffer.wrap(valueBytes),
            headers(record.headers()));
    Targets.Target target = targets.of(topic);
    int partition = Targets.partitionOf(target, record, keyBytes);
    long size = item.sizeBytes();
    if (size > settings.recordBytesMax()) {
      throw new ProducerException(
          Reason.RECORD_TOO_LARGE,
          topic,
          partition,
          "a record of " + size + " bytes, record-bytes-max is " + settings.recordBytesMax());
    }
    BatchQueue queue = queueOf(target, partition);
    if (queue.isFilling() && queue.fillingBytes() + size > target.batchBytesMax) {
      close(queue);
    }
    boolean wasEmpty = !queue.isFilling();
    queue.add(item, System.nanoTime());
    bufferedBytes += size;
    if (queue.fillingBytes() >= target.batchBytesMax) {
      close(queue);
    } else if (wasEmpty && !settings.linger().isZero() && !isTimerActive(LINGER)) {
      scheduleOnce(LINGER, settings.linger());
    }
    send(queue);
  }

  private static List<RecordHeader> headers(List<Header> headers) {
    if (headers.isEmpty()) {
      return List.of();
    }
    List<RecordHeader> encoded = new ArrayList<>(headers.size());
    for (Header header : headers) {
      byte[] value = header.value();
      encoded.add(new RecordHeader(header.key(), value == null ? null : ByteBuffer.wrap(value)));
    }
    return encoded;
  }

  private BatchQueue queueOf(Targets.Target target, int partition) {
    return queues.computeIfAbsent(
        new PartitionId(target.topic.id(), partition),
        id -> new BatchQueue(new TopicPartition(target.topic.name(), partition), id));
  }

  private void close(BatchQueue queue) {
    queue.close(builder, Objects.requireNonNull(producer), transactionalId != null);
    targets.closed(queue.name);
  }

  private void send(BatchQueue queue) {
    while (!isFailing
        && !queue.hasRetries
        && queue.inFlight < (queue.isPipelining ? settings.maxInFlightBatches() : 1)
        && queue.isNextWithin(settings.maxInFlightBatches())) {
      BatchQueue.Batch batch = queue.nextToSend();
      if (batch == null) {
        if (!isDue(queue)) {
          return;
        }
        close(queue);
      } else {
        append(queue, batch);
      }
    }
  }

  /// Whether a batch that is not full goes now.
  private boolean isDue(BatchQueue queue) {
    if (!queue.isFilling()) {
      return false;
    }
    return isFinishing
        || isPaused()
        || (settings.linger().isZero()
            ? queue.unacked.isEmpty()
            : System.nanoTime() - queue.fillingSinceNanos() >= settings.linger().toNanos());
  }

  private void scheduleLinger() {
    long now = System.nanoTime();
    long oldestAge = -1;
    for (BatchQueue queue : queues.values()) {
      // A batch that is due already waits for a response, not for the timer.
      if (queue.isFilling() && !isDue(queue)) {
        oldestAge = Math.max(oldestAge, now - queue.fillingSinceNanos());
      }
    }
    if (oldestAge >= 0) {
      scheduleOnce(LINGER, Duration.ofNanos(settings.linger().toNanos() - oldestAge));
    }
  }

  private void append(BatchQueue queue, BatchQueue.Batch batch) {
    batch.isInFlight = true;
    batch.isFirst = queue.unacked.peek() == batch;
    queue.inFlight++;
    log.append(
        queue.id,
        transactionalId,
        batch.bytes.duplicate(),
        outcome -> responses.invoke(new Response(queue, batch, outcome)));
  }

  private void onResponse(Response response) {
    BatchQueue queue = response.queue();
    BatchQueue.Batch batch = response.batch();
    queue.inFlight--;
    batch.isInFlight = false;
    AppendResult result;
    AppendOutcome appended = response.outcome();
    if (appended instanceof AppendOutcome.Of of) {
      result = of.result();
    } else if (appended instanceof AppendOutcome.Invalid invalid) {
      fail(
          new ProducerException(
              Reason.INVALID_BATCH, queue.name.topic(), queue.name.partition(), invalid.message()));
      return;
    } else if (appended instanceof AppendOutcome.Denied refused) {
      fail(ClientErrors.about(queue.name.toString(), refused.refusal()));
      return;
    } else {
      throw Exhaustive.unhandled(AppendOutcome.class, appended);
    }
    if (result instanceof AppendResult.Acked acked) {
      acked(queue, batch, acked);
    } else if (result instanceof AppendResult.Unknown unknown) {
      retry(queue, unknown.message());
    } else if (result instanceof AppendResult.Refused refused) {
      Reason fatal = fatalReason(queue, batch, refused);
      if (fatal != null) {
        fail(refused(queue.name, fatal, refused));
        return;
      }
      retry(queue, refused.reason() + ": " + refused.message());
    } else {
      throw Exhaustive.unhandled(AppendResult.class, result);
    }
    if (queue.hasRetries && queue.inFlight == 0 && !queue.isBackingOff) {
      queue.isBackingOff = true;
      scheduleOnce(queue, settings.retryBackoff());
    }
    send(queue);
    proceed();
  }

  private void acked(BatchQueue queue, BatchQueue.Batch batch, AppendResult.Acked acked) {
    queue.unacked.remove(batch);
    queue.isPipelining = !queue.hasRetries;
    bufferedBytes -= batch.itemBytes;
    for (int i = 0; i < batch.items.size(); i++) {
      BatchQueue.Item item = batch.items.get(i);
      long offset = acked.hasOffset() ? acked.baseOffset() + i : RecordMetadata.UNKNOWN_OFFSET;
      long timestamp =
          acked.logAppendTime() == AppendResult.Acked.NO_TIME
              ? item.timestamp()
              : acked.logAppendTime();
      item.envelope().acked(item.part(), new RecordMetadata(queue.name, offset, timestamp));
    }
  }

  private static void retry(BatchQueue queue, String message) {
    queue.hasRetries = true;
    queue.isPipelining = false;
    queue.lastError = message;
  }

  /// The reason to fail the stream, or null if the batch can be retried.
  private @Nullable Reason fatalReason(
      BatchQueue queue, BatchQueue.Batch batch, AppendResult.Refused refused) {
    TransactionError unverified = refused.transactionError();
    return switch (refused.reason()) {
      // A node whose store failed stops, and another takes its partitions over.
      case NOT_WRITER, OVERLOADED, NO_SPACE, STORE_FAILED -> null;
      case UNKNOWN_PARTITION ->
          // Its node may not have caught up with a topic that was just created.
          log.topics().has(queue.id) ? null : Reason.UNKNOWN_PARTITION;
      // Batches that follow or overtook a refused batch are out of order too; they are retried
      // after it.
      case OUT_OF_ORDER_SEQUENCE ->
          batch.isFirst && queue.unacked.peek() == batch ? Reason.OUT_OF_ORDER_SEQUENCE : null;
      case PRODUCER_FENCED -> Reason.PRODUCER_FENCED;
      case NOT_VERIFIED ->
          unverified != null && unverified.isRetriable() ? null : Reason.INVALID_BATCH;
      // A remote denial is an AppendOutcome.Denied, and a node trusts its own streams.
      case NOT_AUTHORIZED, MIRRORED, VERSION_CONFLICT -> Reason.INVALID_BATCH;
    };
  }

  private void expire() {
    long now = System.nanoTime();
    for (BatchQueue queue : queues.values()) {
      Long oldest = queue.oldestNanos();
      if (oldest != null && now - oldest > settings.deliveryTimeout().toNanos()) {
        fail(
            new ProducerException(
                Reason.DELIVERY_TIMEOUT,
                queue.name.topic(),
                queue.name.partition(),
                "not acknowledged within "
                    + settings.deliveryTimeout()
                    + "; last error: "
                    + queue.lastError));
        return;
      }
    }
  }
}
