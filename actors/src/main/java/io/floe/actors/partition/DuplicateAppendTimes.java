package io.floe.actors.partition;

import io.floe.api.log.AppendResult;
import io.floe.api.log.LogRead;
import io.floe.model.LogSlice;
import io.floe.model.batch.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Gives the acknowledgement of a duplicate the log append time of its original. The producer state
/// remembers only where the original is, so the time is read from the log. Duplicates are rare and
/// recent, so that is usually a read from the tail cache.
///
/// Thread-safety: any thread.
final class DuplicateAppendTimes {
  /// The original may be on another node. An acknowledgement without the time is better than none.
  private static final long READ_TIMEOUT_MILLIS = 2_000;

  private final PartitionReader reader;
  private final Executor mayBlock;

  DuplicateAppendTimes(PartitionReader reader, Executor mayBlock) {
    this.reader = reader;
    this.mayBlock = mayBlock;
  }

  /// The callback to use in place of `onResult` for an append of this batch.
  Consumer<AppendResult> around(ByteBuffer batch, Consumer<AppendResult> onResult) {
    if (!batch.hasRemaining() || !BatchHeader.isLogAppendTime(batch, batch.position())) {
      return onResult;
    }
    long producerId = BatchHeader.producerId(batch, batch.position());
    int sequence = BatchHeader.baseSequence(batch, batch.position());
    return result -> {
      if (result instanceof AppendResult.Acked acked && acked.isDuplicate() && acked.hasOffset()) {
        addTime(acked, producerId, sequence, onResult);
      } else {
        onResult.accept(result);
      }
    };
  }

  private void addTime(
      AppendResult.Acked acked, long producerId, int sequence, Consumer<AppendResult> onResult) {
    long offset = acked.baseOffset();
    var _ =
        CompletableFuture.completedFuture(offset)
            .thenComposeAsync(at -> reader.read(at, 1), mayBlock)
            .thenApplyAsync(read -> timeOf(read, offset, producerId, sequence), mayBlock)
            // A stage that times out is skipped, and the one above must close the slice.
            .copy()
            .orTimeout(READ_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
            .exceptionally(_ -> AppendResult.Acked.NO_TIME)
            .thenAccept(
                time ->
                    ListenerCallback.run(
                        () ->
                            onResult.accept(
                                new AppendResult.Acked(
                                    offset, acked.logStartOffset(), true, time))));
  }

  private static long timeOf(LogRead read, long offset, long producerId, int sequence) {
    if (!(read instanceof LogRead.Batches batches)) {
      return AppendResult.Acked.NO_TIME;
    }
    try (LogSlice slice = batches.slice()) {
      ByteBuffer batch = slice.asBuffer();
      int position = batch.position();
      // The topic may have had CreateTime when the original was written. After compaction, a
      // batch that begins at its offset may hold later records.
      return BatchHeader.baseOffset(batch, position) == offset
              && BatchHeader.producerId(batch, position) == producerId
              && BatchHeader.baseSequence(batch, position) == sequence
              && BatchHeader.isLogAppendTime(batch, position)
          ? BatchHeader.maxTimestamp(batch, position)
          : AppendResult.Acked.NO_TIME;
    } catch (IOException e) {
      return AppendResult.Acked.NO_TIME;
    }
  }
}
