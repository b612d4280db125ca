package io.floe.actors.partition;

import io.floe.actors.dispatch.DataPathExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;

/// The one timer of a node's segment writers. It wakes only the writers whose deadline has passed,
/// and those in one round.
///
/// A busy writer moves its deadline with every message. A later deadline takes no lock: the alarm
/// keeps its place in the queue, and is queued again when that place comes up.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: any thread; one at a time for an alarm.
final class WriterTimer implements Extension {
  private static final ExtensionId<WriterTimer> ID =
      new ExtensionId<>() {
        @Override
        public WriterTimer createExtension(ActorSystem<?> system) {
          var executor = system.dispatchers().lookup(DataPathExecutor.DISPATCHER);
          return new WriterTimer(
              System::nanoTime,
              SLOT_NANOS,
              (delay, task) -> system.scheduler().scheduleOnce(delay, task, executor));
        }
      };

  /// Deadlines are rounded up to this, the resolution of Pekko's scheduler. Thousands of alarms
  /// then share a hundred slots.
  private static final long SLOT_NANOS = 10_000_000;

  private static final long NEVER = Long.MAX_VALUE;

  @FunctionalInterface
  interface Scheduler {
    Cancellable once(Duration delay, Runnable task);
  }

  private final LongSupplier clock;
  private final Scheduler scheduler;

  /// Times are kept relative to this, so that they can be compared directly.
  private final long originNanos;

  private final long slotNanos;

  /// The alarms by the end of their slot. An entry counts only while its alarm names that slot.
  private final TreeMap<Long, List<Alarm>> slots = new TreeMap<>();

  private @Nullable Cancellable scheduled;
  private long scheduledNanos = NEVER;

  WriterTimer(LongSupplier clock, long slotNanos, Scheduler scheduler) {
    this.slotNanos = slotNanos;
    this.clock = clock;
    this.scheduler = scheduler;
    originNanos = clock.getAsLong();
  }

  static WriterTimer of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /// @param onDue must not block, and must lead to another [Alarm#set] unless the writer has ended
  Alarm alarm(Runnable onDue) {
    return new Alarm(onDue);
  }

  /// The deadline of one writer.
  final class Alarm {
    private final Runnable onDue;
    private volatile long dueNanos = NEVER;

    /// Its place in the queue, or [#NEVER]. Written under the timer's lock.
    private volatile long queuedNanos = NEVER;

    private Alarm(Runnable onDue) {
      this.onDue = onDue;
    }

    /// Replaces the deadline. The alarm rings once, and may still ring for the previous deadline.
    void set(long deadlineNanos) {
      long due = Math.ceilDiv(deadlineNanos - originNanos, slotNanos) * slotNanos;
      dueNanos = due;
      if (due < queuedNanos) {
        advance(this);
      }
    }

    void cancel() {
      synchronized (WriterTimer.this) {
        move(this, NEVER);
      }
    }
  }

  private synchronized void advance(Alarm alarm) {
    move(alarm, alarm.dueNanos);
    schedule();
  }

  private void move(Alarm alarm, long toNanos) {
    alarm.queuedNanos = toNanos;
    if (toNanos != NEVER) {
      slots.computeIfAbsent(toNanos, _ -> new ArrayList<>()).add(alarm);
    }
  }

  private void schedule() {
    if (slots.isEmpty() || slots.firstKey() >= scheduledNanos) {
      return;
    }
    if (scheduled != null) {
      scheduled.cancel();
    }
    scheduledNanos = slots.firstKey();
    scheduled =
        scheduler.once(Duration.ofNanos(Math.max(1, scheduledNanos - nowNanos())), this::ring);
  }

  private long nowNanos() {
    return clock.getAsLong() - originNanos;
  }

  private void ring() {
    takeOverdue().forEach(alarm -> alarm.onDue.run());
  }

  private synchronized List<Alarm> takeOverdue() {
    long now = nowNanos();
    List<Alarm> overdue = new ArrayList<>();
    while (!slots.isEmpty() && slots.firstKey() <= now) {
      Map.Entry<Long, List<Alarm>> slot = slots.pollFirstEntry();
      for (Alarm alarm : slot.getValue()) {
        if (alarm.queuedNanos != slot.getKey()) {
          continue;
        }
        // Leaves the queue before the deadline is read, so that a concurrent set is not missed.
        move(alarm, NEVER);
        long due = alarm.dueNanos;
        if (due <= now) {
          overdue.add(alarm);
        } else {
          move(alarm, due);
        }
      }
    }
    scheduledNanos = NEVER;
    try {
      schedule();
    } catch (IllegalStateException e) {
      // The actor system has terminated, and its writers with it.
      return List.of();
    }
    return overdue;
  }
}
