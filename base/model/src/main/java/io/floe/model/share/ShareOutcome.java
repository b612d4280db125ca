package io.floe.model.share;

/// What a share partition counts, in records.
public enum ShareOutcome {
  ACCEPTED,
  /// By the member, or because its session ended.
  RELEASED,
  REJECTED,
  /// The lock expired.
  TIMED_OUT,
  /// The last delivery was released or timed out.
  EXHAUSTED,
  DEAD_LETTERED,
  /// Retention or compaction removed it before it was finished.
  REMOVED
}
