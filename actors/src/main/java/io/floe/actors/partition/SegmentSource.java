package io.floe.actors.partition;

import io.floe.model.LogSlice;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.SegmentReads.Found;
import io.floe.storage.StoreException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;

/// A place from which the batches of segments can be read.
///
/// Thread-safety: any thread. A call may read the local disk, but never waits for the network. A
/// future that is returned incomplete completes on a thread that may read the disk.
///
/// Errors: futures fail with a [StoreException].
interface SegmentSource {

  /// Whole batches from the one that contains `offset`, as [SegmentReads#read] returns them.
  CompletableFuture<LogSlice> read(
      SegmentRecord segment, long offset, long endOffset, int maxBytes);

  /// The first record in [`fromOffset`, `endOffset`) whose timestamp is at least `timestamp`.
  CompletableFuture<Optional<Found>> firstAtOrAfter(
      SegmentRecord segment, long timestamp, long fromOffset, long endOffset);

  /// The first record with the largest timestamp in [`fromOffset`, `endOffset`). A source may skip
  /// a segment whose timestamps are all below `timestampMin`.
  CompletableFuture<Optional<Found>> maxTimestamp(
      SegmentRecord segment, long timestampMin, long fromOffset, long endOffset);

  /// Unwraps the failure of one of these futures, and rethrows it if it is unexpected.
  static StoreException causeOf(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof StoreException expected) {
      return expected;
    }
    if (cause instanceof RejectedExecutionException busy) {
      return new StoreException(
          StoreException.Category.IO, String.valueOf(busy.getMessage()), busy);
    }
    throw new CompletionException(cause);
  }
}
