package io.floe.consensus.isolation;

/// How a transaction ended in one partition.
///
/// @param lastOffset the offset of its marker. If that is lost, the last offset before the loss
public record Outcome(long producerId, long firstOffset, long lastOffset, Kind kind) {
  /// The way in which it ended.
  public enum Kind {
    COMMIT,
    ABORT,
    /// It was open where damage or a forced seal took batches away, perhaps its marker too. It
    /// counts as aborted.
    LOST
  }
}
