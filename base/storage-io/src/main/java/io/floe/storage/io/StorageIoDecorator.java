package io.floe.storage.io;

import java.io.IOException;
import java.nio.file.Path;

/// Wraps the [StorageIo] that a store, a journal or a snapshot store opens for itself.
///
/// Implementations are found with [java.util.ServiceLoader]. No shipped jar contains one:
/// `floe-test-support` uses this hook to inject disk faults into a running node.
///
/// Thread-safety: any thread.
public interface StorageIoDecorator {
  /// Returns the I/O to use for the files in `directory`. Closing the result closes `io`.
  ///
  /// @throws IOException to refuse opening the directory; the caller then closes `io`
  StorageIo decorate(Path directory, StorageIo io) throws IOException;
}
