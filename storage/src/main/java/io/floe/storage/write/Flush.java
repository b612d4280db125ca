package io.floe.storage.write;

import io.floe.storage.StoreException;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One flush of a segment: it writes the blocks that the data file lacks, and usually syncs it.
///
/// Thread-safety: the store thread.
final class Flush {
  final SegmentTail tail;

  /// A block boundary, unless there is only a sync to do.
  final long from;

  final long to;

  /// Whether acknowledgements wait for it.
  final boolean isBypass;

  final boolean isSynced;

  /// The oldest generation of the journal that the file depends on until the flush has ended.
  long generation;

  /// The callers who wait for it.
  List<CompletableFuture<Void>> waiters = List.of();

  @Nullable StorageFile file;
  long attemptStartNanos;
  long submittedPosition;
  int writesInFlight;

  /// Why the current attempt must be repeated, if it must.
  @Nullable StoreException shortage;

  int attempts;

  Flush(SegmentTail tail, long writtenPosition, long to, boolean isBypass, boolean isSynced) {
    this.tail = tail;
    this.from =
        writtenPosition == to ? to : AlignedMemory.roundDown(writtenPosition, Disk.BLOCK_BYTES);
    this.to = to;
    this.isBypass = isBypass;
    this.isSynced = isSynced;
  }

  /// Whether acknowledgements wait for its sync.
  boolean isSyncedBypass() {
    return isBypass && isSynced;
  }

  long sizeBytes() {
    return to - from;
  }
}
