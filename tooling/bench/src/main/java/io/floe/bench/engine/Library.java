package io.floe.bench.engine;

import java.io.IOException;
import java.util.List;

/// A log as a library in the process. It stays open over all rounds.
///
/// Thread-safety: each writer appends from a thread of its own.
interface Library extends AutoCloseable {
  String name();

  /// Appends records as a whole or not at all; returns when they are as safe as it promises.
  void append(int writer, List<byte[]> records) throws Exception;

  /// Gives back what the disk holds. Nobody appends meanwhile.
  void empty() throws IOException;

  @Override
  void close() throws IOException;
}
