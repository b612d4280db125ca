package io.floe.actors.transaction;

import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.consensus.transaction.TransactionEvent;
import io.floe.model.LogSlice;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads a partition of `__transaction_state` from its start to its high watermark.
///
/// Thread-safety: [#run] blocks its thread; [#cancel] may come from any.
final class StateLoader {
  private static final Logger LOG = LoggerFactory.getLogger(StateLoader.class);
  private static final int READ_BYTES = 1 << 20;
  private static final long STALL_SECONDS = 10;
  private static final long POLL_MILLIS = 5;

  private final PartitionLog log;
  private final boolean skipsDamage;
  private volatile boolean isCancelled;
  private long progressNanos;

  StateLoader(PartitionLog log, boolean skipsDamage) {
    this.log = log;
    this.skipsDamage = skipsDamage;
  }

  void cancel() {
    isCancelled = true;
  }

  /// Passes on every record, and returns the offset after the last.
  long run(Consumer<TransactionEvent> replay)
      throws IOException, ExecutionException, InterruptedException, TimeoutException {
    if (!log.confirmLeadership().toCompletableFuture().get(STALL_SECONDS, TimeUnit.SECONDS)) {
      throw new IOException("the replicas did not confirm this node as the leader");
    }
    progressNanos = System.nanoTime();
    while (log.logEndOffset() > log.highWatermark()) {
      pause("earlier appends are not committed");
    }
    long endOffset = log.highWatermark();
    long offset = log.logStartOffset();
    while (offset < endOffset) {
      long next =
          apply(log.read(offset, READ_BYTES).get(STALL_SECONDS, TimeUnit.SECONDS), offset, replay);
      if (next > offset && !isCancelled) {
        offset = next;
        progressNanos = System.nanoTime();
      } else {
        pause("offset " + offset + " is committed but cannot be read");
      }
    }
    return offset;
  }

  /// Returns the offset to read next.
  private long apply(LogRead read, long offset, Consumer<TransactionEvent> replay)
      throws IOException {
    return switch (read) {
      case LogRead.Batches found -> {
        try (LogSlice slice = found.slice()) {
          StateBatches.read(
              slice.asBuffer(),
              offset,
              record -> replay.accept(new TransactionEvent.Replayed(record)));
        }
        yield found.nextOffset();
      }
      // Beyond the offset after a forced seal; not beyond it while this node's disk is behind.
      case LogRead.AtEnd end -> end.highWatermark();
      case LogRead.Damaged damaged -> {
        skip(damaged, offset);
        replay.accept(new TransactionEvent.RecordsLost());
        yield damaged.nextOffset();
      }
      case LogRead.OutOfRange range ->
          throw new IOException(
              "offset " + offset + " is out of range; the log starts at " + range.logStartOffset());
      case LogRead.Failed failed -> throw new IOException(failed.message());
    };
  }

  /// A lost decision could be made again the other way, so only an operator may allow this.
  private void skip(LogRead.Damaged damaged, long offset) throws IOException {
    if (!skipsDamage) {
      throw new IOException(
          damaged.message()
              + "; to continue with what is left, start the node once with"
              + " floe.transactions.skip-damage = true; open transactions may then lose their atomicity");
    }
    LOG.atError()
        .addKeyValue("partition", log.id().index())
        .addKeyValue("offset", offset)
        .addKeyValue("cause", damaged.message())
        .log("transaction state up to offset {} is lost", damaged.nextOffset());
  }

  private void pause(String reason) throws IOException, InterruptedException {
    if (isCancelled
        || System.nanoTime() - progressNanos > TimeUnit.SECONDS.toNanos(STALL_SECONDS)) {
      throw new IOException(reason);
    }
    Thread.sleep(POLL_MILLIS);
  }
}
