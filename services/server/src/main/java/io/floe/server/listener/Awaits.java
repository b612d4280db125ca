package io.floe.server.listener;

import io.floe.api.log.PartitionLog;
import io.floe.api.metrics.RequestMetrics;
import io.floe.api.wire.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The waits for more data of one connection, by correlation.
///
/// Thread-safety: any thread.
final class Awaits {
  private static final class Slot {
    final Request.Await request;
    final long receivedNanos = System.nanoTime();
    PartitionLog.@Nullable Wait wait;
    boolean isWoken;

    Slot(Request.Await request) {
      this.request = request;
    }
  }

  private final int max;
  private final RequestMetrics metrics;

  /// Called on a thread of the log when a wait is over; must not block.
  private final BiConsumer<Integer, Request.Await> woken;

  private final Map<Integer, Slot> slots = new HashMap<>();
  private boolean isClosed;

  Awaits(int max, RequestMetrics metrics, BiConsumer<Integer, Request.Await> woken) {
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
  boolean add(int correlation, PartitionLog partition, Request.Await request) {
    Slot slot = new Slot(request);
    synchronized (slots) {
      if (isClosed) {
        return true;
      }
      if (slots.putIfAbsent(correlation, slot) != null) {
        return false;
      }
    }
    PartitionLog.Wait wait =
        ReadHandler.isolated(partition, request)
            .awaitBeyond(request.offset(), () -> wake(correlation, slot));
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
    woken.accept(correlation, slot.request);
  }

  /// Ends the waits that fail a test.
  void wakeUnless(Predicate<Request.Await> mayWait) {
    Map<Integer, Slot> all;
    synchronized (slots) {
      all = Map.copyOf(slots);
    }
    all.forEach(
        (correlation, slot) -> {
          if (!mayWait.test(slot.request)) {
            wake(correlation, slot);
          }
        });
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
