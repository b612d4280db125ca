package io.floe.storage;

import io.floe.model.SegmentId;

/// A segment's fence as a store holds it: it refuses normal appends for ever, and recovery writes
/// of lower attempts.
///
/// @param attempt 1 or more, or [#UNKNOWN_ATTEMPT]
public record Fence(SegmentId segment, long attempt) {
  /// The record of the fences could not be read: the segment counts as fenced, and takes recovery
  /// writes only after it was fenced again with an attempt.
  public static final long UNKNOWN_ATTEMPT = 0;

  public Fence {
    if (attempt < UNKNOWN_ATTEMPT) {
      throw new IllegalArgumentException("attempt is " + attempt + ", must be 0 or more");
    }
  }

  /// Whether a recovery write of an attempt is taken.
  public boolean admits(long writeAttempt) {
    return attempt != UNKNOWN_ATTEMPT && writeAttempt >= attempt;
  }
}
