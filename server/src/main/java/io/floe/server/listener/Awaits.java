package io.floe.server.listener;

import io.floe.api.log.PartitionLog;
import io.floe.api.metrics.RequestMetrics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The waits for more data of one connection, by correlation.
///
/// Thread-safety: any thread.
final class Awaits {
  private static final class Slot {
    final long receivedNanos = System.nanoTime();
    PartitionLog.@Nullable Wait wait;
    boolean isWoken;
  }

  private final int max;
  private final RequestMetrics metrics;

  /// Called on a thread of the log when a wait is over; must not block.
  private final IntConsumer woken;

  private final Map<Integer, Slot> slots = new HashMap<>();
  private boolean isClosed;

  Awaits(int max, RequestMetrics metrics, IntConsumer woken) {
    this.metrics = metrics;
    this.max = max;
    this.woken = woken;
  }

  boolean isFull() {
    synchronized (slots) {
      return slots.size() >= max;
    }
  }

  /// False when the correlation waits already.
  boolean add(int correlation, PartitionLog partition, long offset) {
    Slot slot = new Slot();
    synchronized (slots) {
      if (isClosed) {
        return true;
      }
      if (slots.putIfAbsent(correlation, slot) != null) {
        return false;
      }
    }
    PartitionLog.Wait wait = partition.awaitBeyond(offset, () -> wake(correlation, slot));
    boolean isOver;
    synchronized (slots) {
      isOver = slot.isWoken || isClosed;
      if (!isOver) {
        slot.wait = wait;
      }
    }
    if (isOver) {
      wait.close();
    }
    return true;
  }

  private void wake(int correlation, Slot slot) {
    synchronized (slots) {
      if (slot.isWoken || isClosed) {
        return;
      }
      slot.isWoken = true;
    }
    woken.accept(correlation);
  }

  /// The client does not wait any more. What was woken keeps its place until it is [#answered]: a
  /// client that takes no answers could make more of them without end.
  void cancel(int correlation) {
    Slot slot;
    synchronized (slots) {
      slot = slots.get(correlation);
      if (slot == null || slot.isWoken) {
        return;
      }
      slot.isWoken = true;
      slots.remove(correlation);
    }
    letGo(slot);
  }

  /// The client has been told that a wait is over.
  void answered(int correlation) {
    Slot slot;
    synchronized (slots) {
      slot = slots.remove(correlation);
    }
    if (slot != null) {
      metrics.record(RequestLabels.AWAIT, RequestMetrics.NO_ERROR, slot.receivedNanos);
      letGo(slot);
    }
  }

  private static void letGo(Slot slot) {
    PartitionLog.Wait wait = slot.wait;
    if (wait != null) {
      wait.close();
    }
  }

  void close() {
    List<Slot> left;
    synchronized (slots) {
      isClosed = true;
      left = List.copyOf(slots.values());
      slots.clear();
    }
    left.forEach(Awaits::letGo);
  }
}
