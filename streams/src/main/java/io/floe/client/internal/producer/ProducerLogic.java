package io.floe.client.internal.producer;

import io.floe.api.log.AppendResult;
import io.floe.client.Header;
import io.floe.client.ProducerException;
import io.floe.client.ProducerException.Reason;
import io.floe.client.ProducerMessage.Envelope;
import io.floe.client.ProducerMessage.RecordMetadata;
import io.floe.client.ProducerMessage.Results;
import io.floe.client.ProducerRecord;
import io.floe.client.ProducerSettings;
import io.floe.client.TopicPartition;
import io.floe.client.internal.ClientErrors;
import io.floe.client.internal.connection.AppendOutcome;
import io.floe.client.internal.connection.LogClient;
import io.floe.client.internal.connection.TopicInfo;
import io.floe.client.internal.connection.TopicsSnapshot;
import io.floe.model.Exhaustive;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.RecordHeader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.jspecify.annotations.Nullable;

/// One run of a producer: takes envelopes in, lays their records into the [BatchQueue] of their
/// partition, sends the lanes' batches and gives results out in the order of the envelopes.
///
/// Thread-safety: as every stage, its own callbacks only; the log's answers come back by
/// [AsyncCallback], which drops what arrives after the end.
@SuppressWarnings("serial") // The lambdas for Pekko are serializable, but never serialized.
final class ProducerLogic<K, V, P extends @Nullable Object> extends TimerGraphStageLogic {
  private static final Object LINGER = new Object();
  private static final Object EXPIRY = new Object();
  private static final Duration EXPIRY_CHECK_MAX = Duration.ofSeconds(1);
  private static final int EXPIRY_CHECKS = 4;
  private static final long NO_PRODUCER_ID = -1;

  private record Answer(BatchQueue lane, BatchQueue.Batch batch, AppendOutcome answer) {}

  private record IdReply(@Nullable Long id, @Nullable Throwable failure) {}

  /// A topic as records are spread over it.
  private static final class Target {
    TopicsSnapshot seen;
    TopicInfo topic;

    /// Bytes of records at which a batch is closed.
    int batchBytesMax;

    /// Partition of the records without a key until its batch is closed: they fill whole batches
    /// instead of a sliver in each partition.
    int sticky;

    Target(TopicsSnapshot seen, TopicInfo topic, int batchBytesMax) {
      this.seen = seen;
      this.topic = topic;
      this.batchBytesMax = batchBytesMax;
      // Not the same beginning for every producer.
      this.sticky = ThreadLocalRandom.current().nextInt(topic.partitions());
    }
  }

  private final Inlet<Envelope<K, V, P>> in;
  private final Outlet<Results<K, V, P>> out;
  private final ProducerSettings<K, V> settings;
  private final LogClient log;
  private final BatchBuilder builder;
  private final AsyncCallback<Answer> answered;
  private final AsyncCallback<IdReply> identified;
  private final AsyncCallback<Boolean> refreshed;

  private final ArrayDeque<PendingEnvelope<K, V, P>> pending = new ArrayDeque<>();
  private final Map<PartitionId, BatchQueue> lanes = new HashMap<>();
  private final Map<String, Target> targets = new HashMap<>();
  private long producerId = NO_PRODUCER_ID;
  private long takenBytes;

  /// Taken from upstream while its topic is looked for.
  private @Nullable Envelope<K, V, P> held;

  private boolean isFinishing;
  private @Nullable Throwable upstreamFailure;

  ProducerLogic(
      FlowShape<Envelope<K, V, P>, Results<K, V, P>> shape,
      LogClient log,
      ProducerSettings<K, V> settings) {
    super(shape);
    this.in = shape.in();
    this.out = shape.out();
    this.settings = settings;
    this.log = log;
    this.builder = new BatchBuilder(settings.compression(), settings.batchBytesMax());
    this.answered = createAsyncCallback(this::onAnswer);
    this.identified = createAsyncCallback(this::onProducerId);
    this.refreshed = createAsyncCallback(any -> takeHeld());
    setHandlers(
        in,
        out,
        new AbstractInOutHandler() {
          @Override
          public void onPush() {
            Envelope<K, V, P> envelope = grab(in);
            if (isKnown(envelope)) {
              takeOrFail(envelope);
            } else {
              held = envelope;
              log.refreshed().whenComplete((done, failure) -> refreshed.invoke(true));
            }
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
            upstreamFailure = failure;
            finish();
          }
        });
  }

  @Override
  public void preStart() {
    log.nextProducerId().whenComplete((id, failure) -> identified.invoke(new IdReply(id, failure)));
    Duration quarter = settings.deliveryTimeout().dividedBy(EXPIRY_CHECKS);
    Duration check = quarter.compareTo(EXPIRY_CHECK_MAX) < 0 ? quarter : EXPIRY_CHECK_MAX;
    scheduleWithFixedDelay(EXPIRY, check, check);
  }

  /// Whether all of its topics and partitions are. Another node, or a remote one, may have heard of
  /// one that was just made.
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

  private void takeHeld() {
    Envelope<K, V, P> envelope = held;
    held = null;
    if (envelope != null) {
      takeOrFail(envelope);
    }
  }

  private void takeOrFail(Envelope<K, V, P> envelope) {
    try {
      take(envelope);
    } catch (ProducerException e) {
      failStage(e);
      return;
    }
    proceed();
  }

  private void onProducerId(IdReply reply) {
    Long id = reply.id();
    if (id == null) {
      failStage(
          ClientErrors.FACTORY.notProduced(
              Reason.NO_PRODUCER_ID,
              "",
              -1,
              "the node gave no producer id: " + reply.failure(),
              reply.failure()));
      return;
    }
    producerId = id;
    proceed();
  }

  private void finish() {
    isFinishing = true;
    lanes.values().forEach(this::send);
    proceed();
  }

  @Override
  public void onTimer(Object key) {
    if (key instanceof BatchQueue rested) {
      rested.isResting = false;
      rested.hasReturns = false;
      send(rested);
    } else if (key == LINGER) {
      lanes.values().forEach(this::send);
      scheduleLinger();
    } else {
      expire();
    }
  }

  /// Gives out what is complete, takes in what there is room for, ends when all is done.
  private void proceed() {
    PendingEnvelope<K, V, P> head = pending.peek();
    if (head != null && head.isComplete() && isAvailable(out)) {
      pending.remove();
      push(out, head.results());
    }
    if (isFinishing && pending.isEmpty() && held == null) {
      if (upstreamFailure == null) {
        completeStage();
      } else {
        failStage(upstreamFailure);
      }
    } else if (producerId != NO_PRODUCER_ID
        && pending.size() < settings.parallelism()
        && takenBytes < settings.bufferBytesMax()
        && held == null
        && !isClosed(in)
        && !hasBeenPulled(in)) {
      pull(in);
    }
  }

  private void take(Envelope<K, V, P> envelope) {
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
    Target target = targetOf(topic);
    int partition = partitionOf(target, record, keyBytes);
    long size = item.sizeBytes();
    if (size > settings.recordBytesMax()) {
      throw ClientErrors.FACTORY.notProduced(
          Reason.RECORD_TOO_LARGE,
          topic,
          partition,
          "a record of " + size + " bytes, record-bytes-max is " + settings.recordBytesMax());
    }
    BatchQueue lane = laneOf(target, partition);
    if (lane.isFilling() && lane.fillingBytes() + size > target.batchBytesMax) {
      seal(lane);
    }
    boolean wasEmpty = !lane.isFilling();
    lane.add(item, System.nanoTime());
    takenBytes += size;
    if (lane.fillingBytes() >= target.batchBytesMax) {
      seal(lane);
    } else if (wasEmpty && !settings.linger().isZero() && !isTimerActive(LINGER)) {
      scheduleOnce(LINGER, settings.linger());
    }
    send(lane);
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

  @SuppressWarnings("ReferenceEquality") // Each version is one object.
  private Target targetOf(String topic) {
    TopicsSnapshot metadata = log.topics();
    Target target = targets.get(topic);
    if (target == null || target.seen != metadata) {
      TopicInfo record = metadata.topic(topic);
      if (record == null) {
        throw ClientErrors.FACTORY.notProduced(
            Reason.UNKNOWN_PARTITION, topic, -1, "there is no such topic");
      }
      int batchBytesMax =
          Math.min(settings.batchBytesMax(), room(metadata.batchBytesMax(record.id())));
      if (target == null) {
        target = new Target(metadata, record, batchBytesMax);
        targets.put(topic, target);
      } else {
        target.seen = metadata;
        target.topic = record;
        target.batchBytesMax = batchBytesMax;
      }
    }
    return target;
  }

  /// Bytes of records that surely fit in a batch of so many: compressions make what they cannot
  /// compress larger, by far less than is left out here.
  private static int room(int batchBytes) {
    return batchBytes - BatchHeader.SIZE_BYTES - batchBytes / 64;
  }

  private int partitionOf(Target target, ProducerRecord<K, V> record, byte @Nullable [] key) {
    int partitions = target.topic.partitions();
    Integer wanted = record.partition();
    if (wanted != null) {
      if (wanted >= partitions) {
        throw ClientErrors.FACTORY.notProduced(
            Reason.UNKNOWN_PARTITION,
            record.topic(),
            wanted,
            "the topic has " + partitions + " partitions");
      }
      return wanted;
    }
    return key == null ? target.sticky % partitions : Partitioner.partitionOf(key, partitions);
  }

  private BatchQueue laneOf(Target target, int partition) {
    return lanes.computeIfAbsent(
        new PartitionId(target.topic.id(), partition),
        id -> new BatchQueue(new TopicPartition(target.topic.name(), partition), id));
  }

  private void seal(BatchQueue lane) {
    lane.seal(builder, producerId);
    Target target = targets.get(lane.name.topic());
    if (target != null) {
      int partitions = target.topic.partitions();
      if (target.sticky % partitions == lane.name.partition()) {
        target.sticky = (target.sticky + 1) % partitions;
      }
    }
  }

  private void send(BatchQueue lane) {
    while (!lane.hasReturns
        && lane.onTheWay < (lane.isProven ? settings.maxInFlightBatches() : 1)
        && lane.isNextWithin(settings.maxInFlightBatches())) {
      BatchQueue.Batch batch = lane.nextToSend();
      if (batch == null) {
        if (!isDue(lane)) {
          return;
        }
        seal(lane);
      } else {
        append(lane, batch);
      }
    }
  }

  /// Whether a batch that is not full goes now.
  private boolean isDue(BatchQueue lane) {
    if (!lane.isFilling()) {
      return false;
    }
    return isFinishing
        || (settings.linger().isZero()
            ? lane.unacked.isEmpty()
            : System.nanoTime() - lane.fillingSinceNanos() >= settings.linger().toNanos());
  }

  private void scheduleLinger() {
    long now = System.nanoTime();
    long oldestAge = -1;
    for (BatchQueue lane : lanes.values()) {
      // One that is due by now waits for an answer, not for the clock.
      if (lane.isFilling() && !isDue(lane)) {
        oldestAge = Math.max(oldestAge, now - lane.fillingSinceNanos());
      }
    }
    if (oldestAge >= 0) {
      scheduleOnce(LINGER, Duration.ofNanos(settings.linger().toNanos() - oldestAge));
    }
  }

  private void append(BatchQueue lane, BatchQueue.Batch batch) {
    batch.isOnTheWay = true;
    batch.isFirst = lane.unacked.peek() == batch;
    lane.onTheWay++;
    log.append(
        lane.id,
        batch.bytes.duplicate(),
        answer -> answered.invoke(new Answer(lane, batch, answer)));
  }

  private void onAnswer(Answer answer) {
    BatchQueue lane = answer.lane();
    BatchQueue.Batch batch = answer.batch();
    lane.onTheWay--;
    batch.isOnTheWay = false;
    AppendResult result;
    AppendOutcome appended = answer.answer();
    if (appended instanceof AppendOutcome.Of of) {
      result = of.result();
    } else if (appended instanceof AppendOutcome.Invalid invalid) {
      failStage(
          ClientErrors.FACTORY.notProduced(
              Reason.INVALID_BATCH, lane.name.topic(), lane.name.partition(), invalid.message()));
      return;
    } else {
      throw Exhaustive.unhandled(AppendOutcome.class, appended);
    }
    if (result instanceof AppendResult.Acked acked) {
      acked(lane, batch, acked.baseOffset());
    } else if (result instanceof AppendResult.Unknown unknown) {
      returned(lane, unknown.message());
    } else if (result instanceof AppendResult.Refused refused) {
      Reason fatal = fatalReason(lane, batch, refused.reason());
      if (fatal != null) {
        failStage(
            ClientErrors.FACTORY.notProduced(
                fatal, lane.name.topic(), lane.name.partition(), refused.message()));
        return;
      }
      returned(lane, refused.reason() + ": " + refused.message());
    } else {
      throw Exhaustive.unhandled(AppendResult.class, result);
    }
    if (lane.hasReturns && lane.onTheWay == 0 && !lane.isResting) {
      lane.isResting = true;
      scheduleOnce(lane, settings.retryBackoff());
    }
    send(lane);
    proceed();
  }

  private void acked(BatchQueue lane, BatchQueue.Batch batch, long baseOffset) {
    lane.unacked.remove(batch);
    lane.isProven = !lane.hasReturns;
    takenBytes -= batch.itemBytes;
    for (int i = 0; i < batch.items.size(); i++) {
      BatchQueue.Item item = batch.items.get(i);
      long offset = baseOffset < 0 ? RecordMetadata.UNKNOWN_OFFSET : baseOffset + i;
      item.envelope().acked(item.part(), new RecordMetadata(lane.name, offset, item.timestamp()));
    }
  }

  private static void returned(BatchQueue lane, String message) {
    lane.hasReturns = true;
    lane.isProven = false;
    lane.lastRefusal = message;
  }

  /// What the stream fails with, or null when the batch may be sent again.
  private @Nullable Reason fatalReason(
      BatchQueue lane, BatchQueue.Batch batch, AppendResult.Reason reason) {
    return switch (reason) {
      // A node whose store failed stops, and another takes its partitions over.
      case NOT_WRITER, OVERLOADED, NO_SPACE, STORE_FAILED -> null;
      case UNKNOWN_PARTITION ->
          // Its node may not have caught up with a topic that was just created.
          log.topics().has(lane.id) ? null : Reason.UNKNOWN_PARTITION;
      // Behind a batch that was refused, or that they overtook on the way, all that follow are out
      // of order: they come again after it.
      case OUT_OF_ORDER_SEQUENCE ->
          batch.isFirst && lane.unacked.peek() == batch ? Reason.OUT_OF_ORDER_SEQUENCE : null;
      case PRODUCER_FENCED -> Reason.PRODUCER_FENCED;
    };
  }

  private void expire() {
    long now = System.nanoTime();
    for (BatchQueue lane : lanes.values()) {
      Long oldest = lane.oldestNanos();
      if (oldest != null && now - oldest > settings.deliveryTimeout().toNanos()) {
        failStage(
            ClientErrors.FACTORY.notProduced(
                Reason.DELIVERY_TIMEOUT,
                lane.name.topic(),
                lane.name.partition(),
                "not acknowledged within "
                    + settings.deliveryTimeout()
                    + "; last: "
                    + lane.lastRefusal));
        return;
      }
    }
  }
}
