package io.floe.model.share;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/// Chooses and locks the records of a [ShareWindow] that a member gets. A record is *eligible* if
/// it is available and no earlier record in the window holds its key.
///
/// Thread-safety: none.
final class Acquisitions {
  private final ShareWindow window;
  private final RecordLifecycle records;
  private final ShareRules rules;
  private final KeySet heldKeys = new KeySet();

  Acquisitions(ShareWindow window, RecordLifecycle records, ShareRules rules) {
    this.window = window;
    this.records = records;
    this.rules = rules;
  }

  int eligibleCount(int countMax) {
    if (!records.mayHaveEligible()) {
      return 0;
    }
    beginPass();
    int count = 0;
    for (int slot = 0; slot < window.size() && count < countMax; slot++) {
      if (isEligible(slot)) {
        count++;
      }
    }
    records.setMayHaveEligible(count > 0);
    return count;
  }

  /// The offset of the record that would be acquired first, or -1.
  long firstEligibleOffset() {
    beginPass();
    for (int slot = 0; slot < window.size(); slot++) {
      if (isEligible(slot)) {
        return window.offset(slot);
      }
    }
    return -1;
  }

  private void beginPass() {
    if (records.policy().isOrderedByKey()) {
      heldKeys.clear(window.size());
    }
  }

  /// Call it for each slot in order, after [#beginPass].
  private boolean isEligible(int slot) {
    RecordState state = window.state(slot);
    long key = window.key(slot);
    if (key != ScannedRecords.NO_KEY) {
      if (heldKeys.contains(key)) {
        return false;
      }
      if (rules.holdsKey(state)) {
        heldKeys.add(key);
      }
    }
    return state == RecordState.AVAILABLE;
  }

  /// Locks the oldest eligible records. If a record's lock has expired or its session has ended,
  /// its last delivery is made alone, so that a record which kills its consumer does not use up its
  /// neighbours' deliveries.
  List<AcquiredRange> lock(
      LockOwner member, int recordsMax, boolean completesBatch, long nowMillis) {
    List<AcquiredRange> ranges = new ArrayList<>();
    long deadlineMillis = nowMillis + records.policy().lockMillis();
    beginPass();
    int count = 0;
    int runStart = 0;
    int runEnd = 0;
    for (int slot = 0; slot < window.size(); slot++) {
      if (isEligible(slot)) {
        boolean isLast = window.deliveries(slot) + 1 >= records.policy().deliveriesMax();
        boolean isAlone = rules.isIsolated(isLast, window.isSuspect(slot));
        if (isAlone && count > 0) {
          break;
        }
        window.lock(slot, member, deadlineMillis);
        if (runEnd == runStart || !continues(runEnd - 1, slot)) {
          addRun(ranges, runStart, runEnd);
          runStart = slot;
        }
        runEnd = slot + 1;
        count++;
        if (isAlone) {
          break;
        }
      }
      if (count >= recordsMax && (!completesBatch || window.endsBatch(slot))) {
        break;
      }
    }
    addRun(ranges, runStart, runEnd);
    if (count == 0) {
      records.setMayHaveEligible(false);
    } else {
      records.tickAt(deadlineMillis);
    }
    return ranges;
  }

  private boolean continues(int previous, int slot) {
    return window.offset(previous) + 1 == window.offset(slot)
        && window.deliveries(previous) == window.deliveries(slot);
  }

  private void addRun(List<AcquiredRange> ranges, int start, int end) {
    if (end > start) {
      ranges.add(
          new AcquiredRange(
              window.offset(start), window.offset(end - 1), window.deliveries(start)));
    }
  }

  /// See [SharePartitionCore#settle].
  List<AcquiredRange> settle(Delivery delivery, boolean isLeaderConfirmed, long nowMillis) {
    LockOwner member = delivery.owner();
    if (!rules.maySend(isLeaderConfirmed)) {
      forEachHeld(member, delivery.acquired(), 0, records::unlock);
      return List.of();
    }
    forEachHeld(member, delivery.acquired(), delivery.unreadFrom(), records::unlock);
    records.count(
        ShareOutcome.REMOVED, forEachHeld(member, delivery.missing(), 0, records::finish));
    int held = forEachHeld(member, delivery.found(), 0, slot -> {});
    if (held < delivery.found().stream().mapToInt(AcquiredRange::recordCount).sum()) {
      // Locks ended during the read, and other members may have those records by now.
      forEachHeld(member, delivery.found(), 0, records::unlock);
      return List.of();
    }
    long deadlineMillis = nowMillis + records.policy().lockMillis();
    forEachHeld(member, delivery.found(), 0, slot -> window.markSent(slot, deadlineMillis));
    records.tickAt(deadlineMillis);
    return delivery.found();
  }

  /// Visits the records from `fromOffset` on that are still locked for this delivery, and not sent.
  private int forEachHeld(
      LockOwner member, List<AcquiredRange> ranges, long fromOffset, IntConsumer action) {
    int count = 0;
    for (AcquiredRange range : ranges) {
      int slot = window.ceiling(Math.max(fromOffset, range.firstOffset()));
      for (; slot < window.size() && window.offset(slot) <= range.lastOffset(); slot++) {
        if (window.isUnsent(slot)
            && member.equals(window.owner(slot))
            && window.deliveries(slot) == range.deliveryCount()) {
          action.accept(slot);
          count++;
        }
      }
    }
    return count;
  }

  /// See [SharePartitionCore#isHeldUpBy].
  boolean isHeldUpBy(LockOwner member, boolean isFull) {
    boolean holdsLock = false;
    boolean hasWaiting = isFull;
    beginPass();
    for (int slot = 0; slot < window.size() && !(holdsLock && hasWaiting); slot++) {
      holdsLock |= member.equals(window.owner(slot));
      hasWaiting |= !isEligible(slot) && window.state(slot) == RecordState.AVAILABLE;
    }
    return holdsLock && hasWaiting;
  }
}
