package io.floe.gateway.group;

import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.model.LogSlice;
import io.floe.model.group.LatestValues;
import io.floe.model.transaction.ProducerIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replays one partition of a coordinator's topic into it, from its newest checkpoint to its high
/// watermark.
///
/// Steps run on the loader threads. A step that has to wait for another node gives its thread back.
///
/// Thread-safety: one thread at a time; the futures order the steps.
final class OffsetsReplay {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetsReplay.class);
  private static final int READ_BYTES = 1 << 20;
  private static final long READ_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long QUIET_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long POLL_MILLIS = 5;

  private final TopicPartition name;
  private final PartitionLog partition;
  private final CoordinatorPlayback<CoordinatorRecord> playback;
  private final boolean skipsDamage;
  private final Executor loaders;
  private final Deserializer<CoordinatorRecord> serde;
  private final LatestValues latest = new LatestValues();

  private long offset;
  private long endOffset;
  private long deadlineNanos;
  private long records;
  private long bytes;
  private boolean hasHoles;

  /// @param hasHoles whether damaged records were skipped
  record Loaded(LatestValues latest, long endOffset, long records, long bytes, boolean hasHoles) {}

  OffsetsReplay(
      TopicPartition name,
      PartitionLog partition,
      CoordinatorPlayback<CoordinatorRecord> playback,
      Deserializer<CoordinatorRecord> serde,
      boolean skipsDamage,
      Executor loaders) {
    this.name = name;
    this.partition = partition;
    this.playback = playback;
    this.serde = serde;
    this.skipsDamage = skipsDamage;
    this.loaders = loaders;
  }

  /// Called once, on a loader thread.
  CompletableFuture<Loaded> run() {
    return after(
        partition.confirmLeadership().toCompletableFuture(),
        isLeader -> {
          if (!isLeader) {
            throw new NotLeaderOrFollowerException(
                "the replicas did not confirm this node as the leader of " + name);
          }
          deadlineNanos = System.nanoTime() + QUIET_TIMEOUT_NANOS;
          return startWhenQuiet();
        });
  }

  /// Appends of this process's previous leadership must be committed first.
  private CompletableFuture<Loaded> startWhenQuiet() {
    if (partition.logEndOffset() > partition.highWatermark()) {
      return poll("earlier appends are not committed yet", this::startWhenQuiet);
    }
    endOffset = partition.highWatermark();
    // The checkpoint's marker may be the damaged record, and the whole log has everything.
    CompletableFuture<Long> start =
        skipsDamage
            ? CompletableFuture.completedFuture(partition.logStartOffset())
            : Checkpoint.startOf(partition, loaders);
    return after(
        start,
        first -> {
          advanceTo(first);
          return readToEnd();
        });
  }

  private CompletableFuture<Loaded> readToEnd() {
    while (offset < endOffset) {
      CompletableFuture<LogRead> read = partition.read(offset, READ_BYTES);
      if (!read.isDone()) {
        return read.thenComposeAsync(result -> apply(result) ? readToEnd() : readLater(), loaders);
      }
      if (!apply(read.join())) {
        return readLater();
      }
    }
    return CompletableFuture.completedFuture(
        new Loaded(latest, endOffset, records, bytes, hasHoles));
  }

  private CompletableFuture<Loaded> readLater() {
    return poll("offset " + offset + " is committed but cannot be read", this::readToEnd);
  }

  /// Returns false if the next record is committed but not yet durable on this node.
  private boolean apply(LogRead read) {
    try {
      switch (read) {
        case LogRead.Batches found -> {
          replay(found.slice());
          advanceTo(found.nextOffset());
        }
        case LogRead.AtEnd atEnd when atEnd.highWatermark() >= endOffset ->
            advanceTo(endOffset); // A gap.
        case LogRead.AtEnd _ -> {
          return false;
        }
        case LogRead.Damaged damaged -> skip(damaged);
        case LogRead.OutOfRange range ->
            throw new IOException(
                "offset "
                    + offset
                    + " is out of range; the log starts at "
                    + range.logStartOffset());
        case LogRead.Failed failed -> throw new IOException(failed.message());
      }
      return true;
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  private void advanceTo(long next) {
    offset = next;
    deadlineNanos = System.nanoTime() + READ_TIMEOUT_NANOS;
  }

  /// State with holes gives wrong answers, so only an operator may allow it.
  private void skip(LogRead.Damaged damaged) throws IOException {
    if (!skipsDamage) {
      throw new IOException(
          damaged.message()
              + "; no other replica has them. To continue with what is left, start the node once with"
              + " floe.groups.skip-damage = true; groups may then see older offsets");
    }
    LOG.atError()
        .addKeyValue("partition", name)
        .addKeyValue("offset", offset)
        .addKeyValue("cause", damaged.message())
        .log("group offsets may rewind: commits up to offset {} are lost", damaged.nextOffset());
    hasHoles = true;
    advanceTo(damaged.nextOffset());
  }

  private void replay(LogSlice slice) throws IOException {
    try (slice) {
      for (RecordBatch batch : MemoryRecords.readableRecords(slice.asBuffer()).batches()) {
        for (Record record : batch) {
          if (record.offset() >= offset) {
            replay(record);
            records++;
          }
        }
      }
      bytes += slice.sizeBytes();
    }
  }

  private void replay(Record record) throws IOException {
    ByteBuffer key = record.key();
    if (key == null) {
      return;
    }
    if (Checkpoint.isMarker(key)) {
      Checkpoint.checkVersion(record.value(), record.offset());
      return;
    }
    TransactionRecords.Outcome outcome = TransactionRecords.outcomeOf(record);
    if (outcome != null) {
      replay(outcome);
      return;
    }
    ByteBuffer value = record.value();
    ProducerIdentity producer = TransactionRecords.producerOf(record);
    if (producer == null || value == null) {
      latest.put(Utils.toArray(key), Utils.toNullableArray(value));
    } else {
      latest.putPending(Utils.toArray(key), Utils.toArray(value), producer);
    }
    CoordinatorRecord found;
    try {
      found = serde.deserialize(key.duplicate(), value == null ? null : value.duplicate());
    } catch (Deserializer.UnknownRecordTypeException e) {
      LOG.atWarn()
          .addKeyValue("partition", name)
          .addKeyValue("offset", record.offset())
          .addKeyValue("type", e.unknownType())
          .log("skipping a record of an unknown type");
      return;
    } catch (Deserializer.UnknownRecordVersionException e) {
      // A newer version wrote it. Skipping it would rewind groups (I12 GroupMonotone).
      throw e;
    } catch (RuntimeException e) {
      // No coordinator wrote it, and it must not make the partition's groups unavailable.
      LOG.atWarn()
          .addKeyValue("partition", name)
          .addKeyValue("offset", record.offset())
          .addKeyValue("cause", e.getMessage())
          .log("skipping a record that is not a group record");
      return;
    }
    // Not the batch's producer id, which only keeps the coordinator's batches in order.
    try {
      playback.replay(
          record.offset(),
          producer == null ? RecordBatch.NO_PRODUCER_ID : producer.id(),
          producer == null ? RecordBatch.NO_PRODUCER_EPOCH : producer.epoch(),
          found);
    } catch (RuntimeException e) {
      if (!hasHoles) {
        throw e;
      }
      LOG.atWarn()
          .addKeyValue("partition", name)
          .addKeyValue("offset", record.offset())
          .addKeyValue("cause", e.getMessage())
          .log("skipping a record that depends on a lost record");
    }
  }

  private void replay(TransactionRecords.Outcome outcome) {
    ProducerIdentity producer = outcome.producer();
    latest.complete(producer.id(), outcome.isCommit());
    playback.replayEndTransactionMarker(
        producer.id(), producer.epoch(), TransactionResult.forId(outcome.isCommit()));
  }

  private CompletableFuture<Loaded> poll(
      String onTimeout, Supplier<CompletableFuture<Loaded>> next) {
    if (System.nanoTime() - deadlineNanos > 0) {
      return CompletableFuture.failedFuture(new TimeoutException(onTimeout));
    }
    return after(
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, POLL_MILLIS, TimeUnit.MILLISECONDS),
        _ -> next.get());
  }

  private <T> CompletableFuture<Loaded> after(
      CompletableFuture<T> step, Function<T, CompletableFuture<Loaded>> next) {
    return step.isDone() ? step.thenCompose(next) : step.thenComposeAsync(next, loaders);
  }
}
