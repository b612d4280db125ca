package io.floe.storage;

import io.floe.model.LogSlice;

/// Whole batches from the memory of an open segment, durable or not, with the chain digests around
/// them. Whoever gets one closes it, once.
///
/// Thread-safety: one thread at a time.
///
/// @param bytes the batches as they are in the file; `asBuffers` are views, two when the slice is
///   one batch that lies in two chunks
/// @param baseOffset of the first batch
/// @param digestBefore chain digest of everything below `baseOffset`
/// @param digest chain digest of everything below [#endOffset()]
public record TailSlice(LogSlice bytes, long baseOffset, long digestBefore, long digest)
    implements AutoCloseable {

  /// Offset after the last record.
  public long endOffset() {
    return bytes.nextOffset();
  }

  @Override
  public void close() {
    bytes.close();
  }
}
