package io.floe.consensus.transaction;

/// How likely an idle transactional id is to be needed again, in the order of eviction.
public enum IdKind {
  /// One of Flink's ids that a restore from the job's latest checkpoint does not need.
  SUPERSEDED,

  /// Any other client's id that has had at most one transaction.
  USED_ONCE,

  /// An id that has had several transactions, or one of Flink's that is not superseded.
  CURRENT
}
