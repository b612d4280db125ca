package io.floe.simulation.share;

import io.floe.model.share.LockOwner;
import io.floe.model.share.RecordState;
import io.floe.model.share.ShareRules;

/// Broken rules that the checks must catch. [#rules] plants them in the core that nodes run. Two
/// are faults of the coordinator, which is Kafka's, and are planted in its model,
/// [StateCoordinator].
public enum ShareBug {
  NONE,
  CONFIRMS_BEFORE_COMMIT,
  LOADS_WITHOUT_FENCING,
  NO_LEADERSHIP_CHECK,
  DELTAS_UNDER_CHECKPOINTS,
  START_PASSES_UNFINISHED,
  STALE_TIMER_AFTER_RENEWAL,
  ANOTHER_MEMBER_ACKNOWLEDGES,
  KEY_FREED_BY_RELEASE,
  KEY_FREED_BY_UNCOMMITTED_ACCEPT,
  KEYS_NOT_REREAD,
  FINISHED_BEFORE_DEAD_LETTER,
  STALE_STATE_AFTER_RESET,
  RELOADS_WHOLE_BATCH,
  RETURN_USES_DELIVERY,
  NO_ISOLATION;

  ShareRules rules(QueueLog log) {
    ShareBug bug = this;
    return new ShareRules() {
      @Override
      protected boolean isCommitted(long write, long committedWrite) {
        return bug == CONFIRMS_BEFORE_COMMIT || super.isCommitted(write, committedWrite);
      }

      @Override
      protected boolean isVerified(long sessionWrite, long committedWrite) {
        return bug == STALE_STATE_AFTER_RESET || super.isVerified(sessionWrite, committedWrite);
      }

      @Override
      protected long startOnLoad(long storedStartOffset) {
        return bug == RELOADS_WHOLE_BATCH
            ? log.batchStart(storedStartOffset)
            : super.startOnLoad(storedStartOffset);
      }

      @Override
      protected boolean maySend(boolean isLeaderConfirmed) {
        return bug == NO_LEADERSHIP_CHECK || super.maySend(isLeaderConfirmed);
      }

      @Override
      protected boolean awaitsDeadLetter() {
        return bug != FINISHED_BEFORE_DEAD_LETTER && super.awaitsDeadLetter();
      }

      @Override
      protected boolean holdsLock(LockOwner holder, LockOwner member) {
        return bug == ANOTHER_MEMBER_ACKNOWLEDGES || super.holdsLock(holder, member);
      }

      @Override
      protected long renewedDeadline(long deadlineMillis, long nowMillis, long lockMillis) {
        return bug == STALE_TIMER_AFTER_RENEWAL
            ? deadlineMillis
            : super.renewedDeadline(deadlineMillis, nowMillis, lockMillis);
      }

      @Override
      protected boolean isIsolated(boolean isLastDelivery, boolean isSuspect) {
        return bug != NO_ISOLATION && super.isIsolated(isLastDelivery, isSuspect);
      }

      @Override
      protected boolean countsReturn() {
        return bug == RETURN_USES_DELIVERY;
      }

      @Override
      protected boolean holdsKey(RecordState state) {
        return !(bug == KEY_FREED_BY_RELEASE && state == RecordState.DELAYED)
            && !(bug == KEY_FREED_BY_UNCOMMITTED_ACCEPT && state == RecordState.FINISHED)
            && super.holdsKey(state);
      }

      @Override
      protected long keyOnAdmission(long key, boolean wasDelivered) {
        return bug == KEYS_NOT_REREAD && wasDelivered ? 0 : super.keyOnAdmission(key, wasDelivered);
      }

      @Override
      protected boolean mayPass(RecordState state) {
        return (bug == START_PASSES_UNFINISHED && state == RecordState.ACQUIRED)
            || super.mayPass(state);
      }
    };
  }
}
