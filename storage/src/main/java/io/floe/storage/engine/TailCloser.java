package io.floe.storage.engine;

import io.floe.model.SegmentId;
import io.floe.storage.StoreException;
import io.floe.storage.files.NewSegmentTable;
import io.floe.storage.write.AppendPipeline;
import io.floe.storage.write.Disk;
import io.floe.storage.write.SegmentTail;
import java.util.concurrent.CompletableFuture;

/// Ends the life of a segment's tail, with or without the bytes that its data file lacks.
///
/// Thread-safety: the maintenance thread.
final class TailCloser {
  private final AppendPipeline appends;
  private final NewSegmentTable table;

  TailCloser(AppendPipeline appends, NewSegmentTable table) {
    this.appends = appends;
    this.table = table;
  }

  /// Ends a tail's appends and starts its last flush, so that the flushes of many tails overlap.
  /// [#finish] must follow.
  CompletableFuture<Void> begin(SegmentTail tail) throws StoreException {
    tail.lifecycle().close();
    return appends.flush(tail).thenCompose(_ -> appends.forget(tail));
  }

  /// Blocks until the data file is complete and synced.
  void finish(CompletableFuture<Void> begun) throws StoreException {
    appends.await(begun);
  }

  /// Drops what the data file lacks, and blocks until nothing writes that file any more. Recovery
  /// must no longer need those bytes: the segment is released, or a copy has replaced it.
  void discard(SegmentTail tail) throws StoreException {
    tail.lifecycle().abandon();
    Disk.awaitValue(appends.forget(tail));
    table.remove(tail.spec().id());
  }

  /// Durably removes a segment from the journal.
  CompletableFuture<Void> release(SegmentId id) {
    return appends.release(id);
  }
}
