package io.floe.model.share;

import java.util.Objects;
import java.util.function.ObjLongConsumer;

/// The states of the records in a [ShareWindow], with their locks, delays and delivery limits.
///
/// ```
///   AVAILABLE -> ACQUIRED     acquire
///   ACQUIRED  -> FINISHED     accept; also a reject or a failed last delivery, without dead letters
///   ACQUIRED  -> ARCHIVING    reject, or a failed last delivery
///   ACQUIRED  -> DELAYED      release, lock timeout or end of the session
///   ACQUIRED  -> AVAILABLE    the same without backoff; or the record was not sent, or is returned
///   DELAYED   -> AVAILABLE    the backoff ends
///   ARCHIVING -> FINISHED     the dead letter is committed
///   AVAILABLE, DELAYED, ACQUIRED -> FINISHED    the log no longer has the record
/// ```
///
/// Units: milliseconds of a monotonic clock. Thread-safety: none.
final class RecordLifecycle {
  private final ShareWindow window;
  private final ShareRules rules;
  private final ObjLongConsumer<ShareOutcome> counter;
  private SharePolicy policy;
  private boolean isChanged;
  private boolean mayHaveEligible;
  private long nextDeadlineMillis = SharePartitionCore.NEVER;

  RecordLifecycle(
      ShareWindow window,
      SharePolicy policy,
      ShareRules rules,
      ObjLongConsumer<ShareOutcome> counter) {
    this.window = window;
    this.policy = policy;
    this.rules = rules;
    this.counter = counter;
  }

  SharePolicy policy() {
    return policy;
  }

  void configure(SharePolicy changed) {
    policy = changed;
    for (int slot = 0; slot < window.size() && !policy.hasDeadLetters(); slot++) {
      if (window.state(slot) == RecordState.ARCHIVING) {
        finish(slot);
      }
    }
  }

  /// Whether another write is due.
  boolean isChanged() {
    return isChanged;
  }

  void setChanged(boolean isDue) {
    isChanged = isDue;
  }

  /// False only if the window is known to have no record that can be acquired.
  boolean mayHaveEligible() {
    return mayHaveEligible;
  }

  void setMayHaveEligible(boolean isPossible) {
    mayHaveEligible = isPossible;
  }

  /// Applies an acknowledgement of the member that holds the lock.
  void apply(int slot, Acknowledgement.Type type, long nowMillis) {
    switch (type) {
      case ACCEPT -> finish(slot);
      case RELEASE -> fail(slot, ShareOutcome.RELEASED, nowMillis);
      case REJECT -> {
        count(ShareOutcome.REJECTED, 1);
        giveUp(slot, true);
      }
      case RETURN -> {
        // A stored delivery count leaves out the current delivery, so the state does not change.
        if (rules.countsReturn()) {
          fail(slot, ShareOutcome.RELEASED, nowMillis);
        } else {
          unlock(slot);
        }
      }
      case RENEW -> {
        long deadlineMillis =
            rules.renewedDeadline(window.deadlineMillis(slot), nowMillis, policy.lockMillis());
        window.setDeadline(slot, deadlineMillis);
        tickAt(deadlineMillis);
      }
    }
  }

  /// Ends a lock without an acknowledgement. A record that is still being read has not been
  /// delivered, so a slow read does not use up its deliveries.
  void endLock(int slot, ShareOutcome cause, long nowMillis) {
    if (window.isUnsent(slot)
        || Objects.requireNonNull(window.owner(slot)).returnsUnacknowledged()) {
      unlock(slot);
    } else {
      window.markSuspect(slot);
      fail(slot, cause, nowMillis);
    }
  }

  /// Ends a delivery that was neither accepted nor rejected.
  private void fail(int slot, ShareOutcome cause, long nowMillis) {
    count(cause, 1);
    if (window.deliveries(slot) >= policy.deliveriesMax()) {
      count(ShareOutcome.EXHAUSTED, 1);
      giveUp(slot, false);
    } else {
      delay(slot, nowMillis);
      isChanged = true;
    }
  }

  void delay(int slot, long nowMillis) {
    long delayMillis = policy.delayMillis(window.deliveries(slot));
    window.become(slot, delayMillis == 0 ? RecordState.AVAILABLE : RecordState.DELAYED);
    if (delayMillis > 0) {
      window.setDeadline(slot, nowMillis + delayMillis);
      tickAt(nowMillis + delayMillis);
    }
    mayHaveEligible = true;
  }

  void giveUp(int slot, boolean isRejected) {
    if (policy.hasDeadLetters()) {
      window.archive(slot, isRejected);
      isChanged = true;
    } else {
      finish(slot);
    }
  }

  void finish(int slot) {
    window.become(slot, RecordState.FINISHED);
    isChanged = true;
  }

  void count(ShareOutcome outcome, long records) {
    if (records > 0) {
      counter.accept(outcome, records);
    }
  }

  void unlock(int slot) {
    window.unlock(slot);
    mayHaveEligible = true;
  }

  /// No lock or delay ends before it.
  long nextDeadlineMillis() {
    return nextDeadlineMillis;
  }

  void tickAt(long deadlineMillis) {
    nextDeadlineMillis = Math.min(nextDeadlineMillis, deadlineMillis);
  }

  /// Ends the locks and delays that are due.
  void tick(long nowMillis) {
    if (nowMillis < nextDeadlineMillis) {
      return;
    }
    nextDeadlineMillis = SharePartitionCore.NEVER;
    for (int slot = 0; slot < window.size(); slot++) {
      if (!window.hasDeadline(slot)) {
        continue;
      }
      if (window.deadlineMillis(slot) > nowMillis) {
        tickAt(window.deadlineMillis(slot));
      } else if (window.state(slot) == RecordState.ACQUIRED) {
        endLock(slot, ShareOutcome.TIMED_OUT, nowMillis);
      } else {
        window.become(slot, RecordState.AVAILABLE);
        mayHaveEligible = true;
      }
    }
  }
}
