package io.floe.gateway.share;

import io.floe.api.log.PartitionLog;
import io.floe.model.share.LockOwner;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The fetches that wait for records of one share partition. They are woken one at a time, oldest
/// first, and only while there is something for them: a woken fetch acquires before its wake
/// returns, so one record does not wake a hundred fetches.
///
/// Thread-safety: any thread. The partition's monitor guards the state, and wakes run outside it.
final class Waiters {
  private final Object monitor;
  private final BooleanSupplier hasNews;
  private final Predicate<LockOwner> mayWake;
  private final Set<Waiter> waiting = new LinkedHashSet<>();
  private boolean isWaking;

  private final class Waiter implements PartitionLog.Wait {
    private final LockOwner member;
    private final Runnable wake;

    Waiter(LockOwner member, Runnable wake) {
      this.member = member;
      this.wake = wake;
    }

    @Override
    public void close() {
      synchronized (monitor) {
        waiting.remove(this);
      }
    }
  }

  /// Both conditions are evaluated under the monitor.
  ///
  /// @param hasNews whether an acquisition may return records or fail
  /// @param mayWake whether that also holds for this member
  Waiters(Object monitor, BooleanSupplier hasNews, Predicate<LockOwner> mayWake) {
    this.monitor = monitor;
    this.hasNews = hasNews;
    this.mayWake = mayWake;
  }

  PartitionLog.Wait add(LockOwner member, Runnable wake) {
    Waiter waiter = new Waiter(member, wake);
    synchronized (monitor) {
      if (!mayWake.test(member) || !hasNews.getAsBoolean()) {
        waiting.add(waiter);
        return waiter;
      }
    }
    wake.run();
    return waiter;
  }

  /// Ends the waits of a session that has ended.
  void wakeAll(LockOwner member) {
    List<Waiter> ended;
    synchronized (monitor) {
      ended = waiting.stream().filter(waiter -> waiter.member.equals(member)).toList();
      ended.forEach(waiting::remove);
    }
    ended.forEach(waiter -> waiter.wake.run());
  }

  /// Call it after every change, outside the monitor. If a call is under way, that one does the
  /// work.
  void wake() {
    Waiter next;
    synchronized (monitor) {
      if (isWaking) {
        return;
      }
      next = take();
    }
    try {
      while (next != null) {
        next.wake.run();
        synchronized (monitor) {
          next = take();
        }
      }
    } finally {
      if (next != null) {
        synchronized (monitor) {
          isWaking = false;
        }
      }
    }
  }

  private @Nullable Waiter take() {
    isWaking = false;
    if (waiting.isEmpty() || !hasNews.getAsBoolean()) {
      return null;
    }
    for (Iterator<Waiter> all = waiting.iterator(); all.hasNext(); ) {
      Waiter waiter = all.next();
      if (mayWake.test(waiter.member)) {
        all.remove();
        isWaking = true;
        return waiter;
      }
    }
    return null;
  }
}
