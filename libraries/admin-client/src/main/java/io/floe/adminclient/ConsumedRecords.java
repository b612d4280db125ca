package io.floe.adminclient;

import java.util.Iterator;

/// Consumed records whose progress is stored only after the reader has processed them.
///
/// Thread-safety: one thread iterates and closes; any thread may call [#stop()].
public interface ConsumedRecords extends Iterator<RemoteRecord>, AutoCloseable {
  /// Whether a record is here already, so that [#hasNext()] returns without waiting.
  boolean hasBuffered();

  /// Marks all records that were returned so far as processed.
  void processed();

  /// Ends the iteration. The records that were returned can still be [#processed()].
  void stop();

  @Override
  void close();
}
