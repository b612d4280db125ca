package io.floe.consensus.compaction;

import org.jspecify.annotations.Nullable;

/// How a pass ended.
///
/// @param cause null exactly if it finished
/// @param steps that it committed
/// @param bytesBefore size of the segments that those steps covered
public record PassResult(
    Kind kind, @Nullable String cause, int steps, long bytesBefore, long bytesAfter) {

  public enum Kind {
    /// It reached its end, or had nothing to do.
    FINISHED,
    /// The metadata changed under it. Another pass is likely to succeed.
    INTERRUPTED,
    /// It stopped early for a reason that may last.
    FAILED
  }
}
