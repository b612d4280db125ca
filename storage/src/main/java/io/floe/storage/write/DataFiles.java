package io.floe.storage.write;

import io.floe.storage.io.StorageFile;
import java.util.concurrent.CompletableFuture;

/// Opens and closes the data files of unsealed segments on a thread that may block.
public interface DataFiles {
  /// Creates the segment's files first if it has none. Fails with NO_SPACE if that may pass.
  CompletableFuture<StorageFile> open(SegmentTail tail);

  void close(StorageFile file);

  /// Makes the thread that opens them look for its other work.
  void wakeUp();
}
