package io.floe.model.share;

/// The rules of this package that the simulator overrides, to show that its checkers catch a broken
/// one.
///
/// Thread-safety: immutable.
public class ShareRules {
  /// The rules of the protocol.
  public static final ShareRules SAFE = new ShareRules();

  protected ShareRules() {}

  /// Whether an acknowledgement may be confirmed.
  protected boolean isCommitted(long write, long committedWrite) {
    return write <= committedWrite;
  }

  /// Whether a member may acquire. Its session's first write shows that the group was not reset or
  /// deleted since the state was loaded.
  protected boolean isVerified(long sessionWrite, long committedWrite) {
    return sessionWrite <= committedWrite;
  }

  /// Where a loaded state begins.
  protected long startOnLoad(long storedStartOffset) {
    return storedStartOffset;
  }

  /// Whether records that were read may be sent. A deposed leader's may be accepted elsewhere.
  protected boolean maySend(boolean isLeaderConfirmed) {
    return isLeaderConfirmed;
  }

  /// Whether a record that is given up stays unfinished until its dead letter is committed.
  protected boolean awaitsDeadLetter() {
    return true;
  }

  protected boolean holdsLock(LockOwner holder, LockOwner member) {
    return holder.session() == member.session();
  }

  protected long renewedDeadline(long deadlineMillis, long nowMillis, long lockMillis) {
    return nowMillis + lockMillis;
  }

  /// Whether a record is acquired without others.
  ///
  /// @param isSuspect whether an earlier delivery ended without an acknowledgement
  protected boolean isIsolated(boolean isLastDelivery, boolean isSuspect) {
    return isLastDelivery && isSuspect;
  }

  /// Whether a record that its member returns has used up a delivery.
  protected boolean countsReturn() {
    return false;
  }

  /// Whether a tracked record holds up later ones with its key. A finished one does too: it is
  /// tracked until that is committed, and would be delivered again after a failover.
  protected boolean holdsKey(RecordState state) {
    return true;
  }

  /// The key of a record that enters the window.
  ///
  /// @param wasDelivered whether the stored state knows a delivery of it
  protected long keyOnAdmission(long key, boolean wasDelivered) {
    return key;
  }

  /// Whether the stored start offset may pass a record.
  protected boolean mayPass(RecordState state) {
    return state == RecordState.FINISHED;
  }
}
