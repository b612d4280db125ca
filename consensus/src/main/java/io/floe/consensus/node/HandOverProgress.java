package io.floe.consensus.node;

/// Decides when a stopping node may close its listeners after it has handed over its partitions.
///
/// A node that had to refuse appends keeps serving for a second, so that its producers get the new
/// leaders in their responses. A closed connection would cost them a back-off and a metadata
/// request. A node without such producers does not wait.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: none.
final class HandOverProgress {
  static final long REDIRECT_NANOS = 1_000_000_000;

  private final long deadlineNanos;
  private final long refusedBefore;
  private boolean wasMoving;
  private boolean hasMoved;
  private long movedNanos;

  /// @param refusedBefore the appends that this node has refused so far because it was not the
  ///   writer
  HandOverProgress(long deadlineNanos, long refusedBefore) {
    this.deadlineNanos = deadlineNanos;
    this.refusedBefore = refusedBefore;
  }

  /// Takes one periodic check.
  ///
  /// @param isMoving whether a partition is left that another node can take
  /// @param refused the current value of the constructor's count
  boolean isOver(boolean isMoving, long refused, long nowNanos) {
    if (nowNanos - deadlineNanos >= 0) {
      return true;
    }
    // A writer refuses its queued appends just after the metadata shows the move: check once more.
    boolean isUnsettled = isMoving || wasMoving;
    wasMoving = isMoving;
    if (isUnsettled) {
      hasMoved = true;
      movedNanos = nowNanos;
      return false;
    }
    return !hasMoved || refused == refusedBefore || nowNanos - movedNanos >= REDIRECT_NANOS;
  }
}
