package io.floe.model.transaction;

/// Which records a reader sees.
public enum Isolation {
  /// All records below the high watermark.
  READ_UNCOMMITTED,
  /// Records below the last stable offset, without those of aborted transactions.
  READ_COMMITTED
}
