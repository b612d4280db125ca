package io.floe.simulation.tables;

/// What a run counts, so that a test can require that its seeds went through all of it.
public enum TableCase {
  REQUEST_FAILED,
  ANSWER_LOST,
  LONG_PAUSE,
  REGISTRY_DOWN,
  COMMITTED,
  STALE_COMMIT_REFUSED,
  LATE_COMMIT_APPLIED,
  TRANSACTION_ABORTED,
  RETENTION,
  COMPACTION,
  MERGED,
  SNAPSHOT_EXPIRED,
  FOREIGN_EXPIRY,
  FILE_SWEPT,
  DRILL,
  ADOPTED
}
