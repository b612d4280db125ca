package io.floe.gateway.lag;

import io.floe.model.metadata.OffsetGaps;
import java.util.Map;

/// A leader's answer about one partition.
///
/// @param endOffset the high watermark
/// @param found the results of the [Lookup], by key. A key that is missing was not looked up in
///   time, or could not be read
/// @param gaps from the metadata of the node that asked; the leader does not send them
public record LogRange(long startOffset, long endOffset, Map<Long, Long> found, OffsetGaps gaps) {
  public LogRange(long startOffset, long endOffset, Map<Long, Long> found) {
    this(startOffset, endOffset, found, OffsetGaps.NONE);
  }

  LogRange with(OffsetGaps known) {
    return new LogRange(startOffset, endOffset, found, known);
  }

  /// The nearest offset from the start to the end.
  public long clamp(long offset) {
    return Math.clamp(offset, startOffset, endOffset);
  }

  /// The offsets that a consumer at `offset` has still to read, without gaps.
  public long recordsFrom(long offset) {
    return gaps.count(clamp(offset), endOffset);
  }
}
