package io.floe.storage.write;

import io.floe.storage.io.StorageFile;
import java.util.concurrent.CompletableFuture;

/// Opens and closes the data files of unsealed segments on a thread that may block.
public interface DataFiles {
  /// Creates the segment's files first if it has none. Fails with NO_SPACE if that may pass.
  CompletableFuture<StorageFile> open(SegmentTail tail);

  void close(StorageFile file);

  /// Gives a data file the blocks of [from, to) if that is cheap. It only saves work, so it never
  /// fails.
  CompletableFuture<Void> allocate(SegmentTail tail, long from, long to);

  /// Makes the thread that opens them look for its other work.
  void wakeUp();
}
