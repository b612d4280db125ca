package io.floe.gateway.lag;

import java.util.Map;

/// A leader's answer about one partition.
///
/// @param endOffset the high watermark
/// @param found the results of the [Lookup], by key. A key that is missing was not looked up in
///   time, or could not be read
public record LogRange(long startOffset, long endOffset, Map<Long, Long> found) {
  /// The nearest offset from the start to the end.
  public long clamp(long offset) {
    return Math.clamp(offset, startOffset, endOffset);
  }

  /// The offsets that a consumer at `offset` has still to read.
  public long recordsFrom(long offset) {
    return endOffset - clamp(offset);
  }
}
