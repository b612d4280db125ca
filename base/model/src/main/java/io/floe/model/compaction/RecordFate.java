package io.floe.model.compaction;

/// What a compaction pass does with a record.
public enum RecordFate {
  KEPT,
  /// It lies below the log start offset.
  TRIMMED,
  /// Its transaction was aborted.
  ABORTED,
  /// A later record has its key.
  SUPERSEDED,
  /// It is a tombstone that has been clean for `delete.retention.ms`.
  EXPIRED
}
