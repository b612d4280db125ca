package io.floe.client;

import io.floe.model.share.Acknowledgement;
import org.jspecify.annotations.Nullable;

/// One delivery of a record to a share source, from its acquisition to its outcome.
///
/// The node starts a lock at some time between a request and its response, so the client knows two
/// bounds of its end.
///
/// Thread-safety: the final fields from any thread; the others belong to [ShareLocks].
final class HeldRecord {
  final ShareLocks locks;
  final long offset;
  final int deliveryCount;
  final long acquiredNanos;

  /// The lock has not expired before this time.
  long heldUntilNanos;

  /// The lock has expired by this time.
  long expiredNanos;

  long renewalNanos;

  /// Negative while the record is buffered.
  long emittedNanos = -1;

  /// What the stream has decided; null until then.
  Acknowledgement.@Nullable Type decision;

  /// The node refuses a whole request for one lost lock. Its records are then sent one at a time.
  boolean isSentAlone;

  boolean hasEnded;

  HeldRecord(ShareLocks locks, long offset, int deliveryCount, long acquiredNanos) {
    this.locks = locks;
    this.offset = offset;
    this.deliveryCount = deliveryCount;
    this.acquiredNanos = acquiredNanos;
  }

  TopicPartition name() {
    return locks.name;
  }

  /// Starts the lock's time, after a fetch or a renewal.
  void locked(long sentNanos, long nowNanos, long lockNanos) {
    heldUntilNanos = sentNanos + lockNanos;
    expiredNanos = nowNanos + lockNanos;
    // Two thirds remain for a slow response or a second attempt.
    renewalNanos = sentNanos + lockNanos / 3;
  }
}
