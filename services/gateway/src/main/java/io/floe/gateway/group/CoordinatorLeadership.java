package io.floe.gateway.group;

import io.floe.api.limits.Limit;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.log.AppendResult;
import io.floe.api.log.PartitionLog;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchValidation;
import io.floe.model.group.LatestValues;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.transaction.ProducerIdentity;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.jspecify.annotations.Nullable;

/// This node's time as the coordinator on one partition: from a load of the partition's log until
/// somebody else writes it, or anything goes wrong.
///
/// Kafka's runtime wants an append's end offset at once, long before the log has given the batch
/// its place. Nobody else writes the partition, so the offset can be told in advance; what the
/// runtime counts are its own records (checkpoints are not), so its offsets are this tenure's
/// alone.
///
/// What keeps that true:
/// - All batches of a tenure carry one fresh producer id and ascending sequences. When the log
///   refuses one, it refuses all behind it: no record is ever applied without those that it builds
///   on.
/// - The first batch that does not come out where it must, is refused, or has an unknown fate, ends
///   the tenure: its listener hears nothing more, every later append fails as *not coordinator*,
///   and the partition is loaded again from its log.
///
/// Thread-safety: any thread. Appends come from one thread at a time (the runtime holds the
/// partition's lock), results from threads of the log.
final class CoordinatorLeadership {
  /// Bytes and batches that the log may have in hand. Below the limits of a partition, whose
  /// refusal would cost the tenure.
  private static final int AHEAD_BYTES_MAX = 8 << 20;

  /// The runtime fills batches up to a megabyte.
  private static final int FILLED_BYTES = 512 << 10;

  private static final int POSTPONED_BYTES_MAX = 64 << 20;

  private static final int AHEAD_BATCHES_MAX = 500;

  /// Bytes of the coordinator's own batches that wait, in all, before it has to wait.
  private static final int WAITING_BYTES_MAX = 16 << 20;

  /// Of one key's values, which a checkpoint must fit into one batch. Only hundreds of transactions
  /// that commit the same offset at once, each with the longest metadata, come near it.
  private static final int KEY_BYTES_MAX = 1 << 20;

  /// For an offset that a batch does not have.
  private static final long NONE = -1;

  private final TopicPartition name;
  private final PartitionLog log;
  private final LimitRefusals refusals;
  private final long producerId;
  private final long checkpointBytes;
  private final LatestValues latest;
  private final OpenTransactions transactions;
  private final LongConsumer onCheckpoint;
  private final Consumer<String> onEnd;
  private final Deque<Batch> waiting = new ArrayDeque<>();

  private PartitionWriter.@Nullable Listener listener;
  private int nextSequence;

  /// Where the next batch begins in the log.
  private long nextOffset;

  /// Where the batch that is answered next begins.
  private long answeredOffset;

  /// The end as the runtime counts it.
  private long runtimeOffset;

  private long sinceCheckpointBytes;

  /// Of the last batch of the runtime.
  private int lastBytes;

  private int aheadBatches;
  private int aheadBytes;
  private int waitingBytes;
  private boolean isOver;

  /// A batch on its way.
  ///
  /// @param runtimeEnd what the runtime's last written offset is once the batch is committed; none
  ///   for a batch of a checkpoint
  /// @param checkpointStart where the checkpoint begins that is whole with this batch; none for all
  ///   others
  private record Batch(ByteBuffer bytes, BatchInfo info, long runtimeEnd, long checkpointStart) {}

  /// Begins where a load ended.
  ///
  /// @param endOffset of the log when it was loaded
  /// @param latest what was loaded; belongs to the tenure
  /// @param loadedBytes how much had to be read for it
  /// @param onCheckpoint told where a checkpoint begins once all of it is committed; must not block
  /// @param onEnd called once, with the reason, when the tenure has to end; must not block
  CoordinatorLeadership(
      TopicPartition name,
      PartitionLog log,
      LimitRefusals refusals,
      long producerId,
      long endOffset,
      LatestValues latest,
      OpenTransactions transactions,
      long loadedBytes,
      long checkpointBytes,
      LongConsumer onCheckpoint,
      Consumer<String> onEnd) {
    this.name = name;
    this.log = log;
    this.refusals = refusals;
    this.producerId = producerId;
    this.latest = latest;
    this.transactions = transactions;
    this.checkpointBytes = checkpointBytes;
    this.onCheckpoint = onCheckpoint;
    this.onEnd = onEnd;
    nextOffset = endOffset;
    answeredOffset = endOffset;
    runtimeOffset = endOffset;
    sinceCheckpointBytes = loadedBytes;
  }

  OpenTransactions transactions() {
    return transactions;
  }

  /// The live values that no open transaction holds; null once the leadership is over.
  synchronized @Nullable List<LatestValues.Entry> committedValues() {
    return isOver
        ? null
        : latest.checkpoint(Integer.MAX_VALUE).stream()
            .flatMap(List::stream)
            .filter(entry -> entry.producer() == null)
            .toList();
  }

  synchronized void listen(PartitionWriter.Listener wanted) {
    listener = isOver ? null : wanted;
  }

  synchronized void forget(PartitionWriter.Listener unwanted) {
    if (unwanted.equals(listener)) {
      listener = null;
    }
  }

  /// Takes one batch of the coordinator and tells its end at once, in the runtime's count.
  ///
  /// @param records one batch; its memory is the caller's again when this returns
  /// @param guard the verification of a transactional batch
  /// @throws NotLeaderOrFollowerException when the tenure is over
  /// @throws NotEnoughReplicasException when too much waits already; nothing was taken
  /// @throws RecordTooLargeException when the log could not replicate it; nothing was taken
  /// @throws ApiException also when a transaction's batch is not admitted; nothing was taken
  synchronized long append(MemoryRecords records, VerificationGuard guard) {
    if (isOver) {
      throw new NotLeaderOrFollowerException("this node is not the coordinator of " + name);
    }
    requireRoom(records);
    checkpointIfDue();
    Batch batch = batch(apply(records, guard), true, NONE);
    lastBytes = batch.info().sizeBytes();
    waitingBytes += lastBytes;
    enqueue(batch);
    return runtimeOffset;
  }

  /// Kafka's runtime leaves it to the log to refuse a batch that is too large.
  private void requireRoom(MemoryRecords records) {
    long storedBytes = TransactionRecords.storedBytesMax(records);
    if (storedBytes > TopicConfigs.BATCH_BYTES_MAX) {
      throw new RecordTooLargeException(
          report(
              Limit.GROUP_WRITE_BYTES,
              "a change has %d bytes, and the limit is %d"
                  .formatted(storedBytes, TopicConfigs.BATCH_BYTES_MAX)));
    }
    if (waitingBytes > WAITING_BYTES_MAX) {
      throw new NotEnoughReplicasException(
          report(
              Limit.GROUP_UNCOMMITTED_BYTES,
              waitingBytes + " bytes of " + name + " are not committed yet"));
    }
  }

  private String report(Limit limit, String cause) {
    refusals.record(limit, cause, "a group in " + name);
    return cause;
  }

  /// Applies a batch of the runtime to the live values, and returns it in the stored form.
  private MemoryRecords apply(MemoryRecords records, VerificationGuard guard) {
    RecordBatch batch = records.firstBatch();
    if (!batch.isTransactional()) {
      for (Record record : batch) {
        latest.put(Utils.toArray(record.key()), Utils.toNullableArray(record.value()));
      }
      return records;
    }
    ProducerIdentity producer = new ProducerIdentity(batch.producerId(), batch.producerEpoch());
    return batch.isControlBatch()
        ? applyMarker(batch.iterator().next(), producer)
        : applyPending(batch, producer, guard);
  }

  private MemoryRecords applyMarker(Record record, ProducerIdentity producer) {
    EndTransactionMarker marker = EndTransactionMarker.deserialize(record);
    // The transaction's number travels as the coordinator epoch.
    if (!transactions.admitMarker(producer.id(), marker.coordinatorEpoch())) {
      throw Errors.INVALID_TXN_STATE.exception(
          "producer " + producer.id() + " has another transaction open in " + name);
    }
    boolean isCommit = marker.controlType() == ControlRecordType.COMMIT;
    latest.complete(producer.id(), isCommit);
    return MemoryRecords.withRecords(
        Compression.NONE,
        TransactionRecords.marker(
            new TransactionRecords.Outcome(producer, isCommit), record.timestamp()));
  }

  private MemoryRecords applyPending(
      RecordBatch batch, ProducerIdentity producer, VerificationGuard guard) {
    for (Record record : batch) {
      if (latest.sizeBytes(Utils.toArray(record.key())) > KEY_BYTES_MAX) {
        throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception(
            "the pending values of one offset in " + name + " exceed " + KEY_BYTES_MAX + " bytes");
      }
    }
    if (!transactions.admitCommit(guard)) {
      throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception(
          "the verification of producer " + producer.id() + " in " + name + " is outdated");
    }
    List<SimpleRecord> stored = new ArrayList<>();
    for (Record record : batch) {
      byte[] key = Utils.toArray(record.key());
      byte[] value = Utils.toArray(record.value());
      latest.putPending(key, value, producer);
      stored.add(TransactionRecords.pending(key, value, producer, record.timestamp()));
    }
    return MemoryRecords.withRecords(Compression.NONE, stored.toArray(SimpleRecord[]::new));
  }

  private void checkpointIfDue() {
    long wanted = Math.max(checkpointBytes, 2 * latest.liveBytes());
    // A batch that was filled up goes on in the next one. Between the two may lie the deletion of
    // one
    // group: half of it in a checkpoint, and no log before that, could never be loaded again.
    boolean isWithin =
        lastBytes > FILLED_BYTES && sinceCheckpointBytes < wanted + POSTPONED_BYTES_MAX;
    if (sinceCheckpointBytes < wanted || isWithin) {
      return;
    }
    sinceCheckpointBytes = 0;
    long start = nextOffset;
    Iterator<MemoryRecords> batches =
        Checkpoint.batches(latest, start, System.currentTimeMillis()).iterator();
    while (batches.hasNext()) {
      MemoryRecords records = batches.next();
      enqueue(batch(records, false, batches.hasNext() ? NONE : start));
    }
  }

  private void enqueue(Batch batch) {
    sinceCheckpointBytes += batch.info().sizeBytes();
    waiting.add(batch);
    submit();
  }

  /// A copy with this tenure's producer id and the next sequence.
  private Batch batch(MemoryRecords records, boolean isOfRuntime, long checkpointStart) {
    ByteBuffer bytes = ByteBuffer.allocate(records.sizeInBytes());
    bytes.put(records.buffer().duplicate()).flip();
    int count = BatchHeader.recordCount(bytes, 0);
    bytes.putLong(BatchHeader.PRODUCER_ID, producerId);
    bytes.putShort(BatchHeader.PRODUCER_EPOCH, (short) 0);
    bytes.putInt(BatchHeader.BASE_SEQUENCE, nextSequence);
    bytes.putInt(BatchHeader.CRC, BatchHeader.computeCrc(bytes, 0, bytes.limit()));
    if (!(BatchValidation.check(bytes, 0, bytes.limit(), BatchValidation.Origin.INTERNAL)
            instanceof BatchValidation.Valid valid)
        || valid.info().sizeBytes() != bytes.limit()) {
      throw new IllegalStateException("the coordinator must write exactly one batch");
    }
    nextSequence = (int) ((nextSequence + (long) count) & Integer.MAX_VALUE);
    nextOffset += count;
    if (isOfRuntime) {
      runtimeOffset += count;
    }
    return new Batch(bytes, valid.info(), isOfRuntime ? runtimeOffset : NONE, checkpointStart);
  }

  /// Gives the log what it may have in hand, in order.
  private void submit() {
    while (!isOver && !waiting.isEmpty() && hasRoom(waiting.element())) {
      Batch batch = waiting.remove();
      aheadBatches++;
      aheadBytes += batch.info().sizeBytes();
      log.append(batch.bytes(), batch.info(), result -> answered(batch, result));
    }
  }

  private boolean hasRoom(Batch batch) {
    return aheadBatches == 0
        || (aheadBatches < AHEAD_BATCHES_MAX
            && aheadBytes + batch.info().sizeBytes() <= AHEAD_BYTES_MAX);
  }

  private void answered(Batch batch, AppendResult result) {
    String problem = null;
    long checkpointStart = NONE;
    synchronized (this) {
      aheadBatches--;
      aheadBytes -= batch.info().sizeBytes();
      if (isOver) {
        return;
      }
      if (result instanceof AppendResult.Acked acked && acked.baseOffset() == answeredOffset) {
        answeredOffset += batch.info().recordCount();
        // All batches before this one were answered so: then all of the checkpoint is committed.
        checkpointStart = batch.checkpointStart();
        if (batch.runtimeEnd() != NONE) {
          waitingBytes -= batch.info().sizeBytes();
          PartitionWriter.Listener told = listener;
          if (told != null) {
            // Under the lock: once the tenure is over nothing is told any more.
            told.onHighWatermarkUpdated(name, batch.runtimeEnd());
          }
        }
        submit();
      } else {
        problem = problem(result);
        end();
      }
    }
    if (problem != null) {
      onEnd.accept(problem);
    }
    if (checkpointStart != NONE) {
      onCheckpoint.accept(checkpointStart);
    }
  }

  private String problem(AppendResult result) {
    return switch (result) {
      case AppendResult.Acked acked ->
          "a batch was written at " + acked.baseOffset() + " and not at " + answeredOffset;
      case AppendResult.Refused refused -> refused.reason() + ": " + refused.message();
      case AppendResult.Unknown unknown -> unknown.message();
    };
  }

  /// Ends it from outside: nothing is told and nothing is taken any more.
  synchronized void end() {
    isOver = true;
    listener = null;
    waiting.clear();
    transactions.close();
  }

  /// Whether the log may still write something of this tenure.
  synchronized boolean isSettled() {
    return aheadBatches == 0;
  }
}
