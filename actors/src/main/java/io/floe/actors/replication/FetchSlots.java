package io.floe.actors.replication;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/// Bounds the fetches that the [RepairTask]s of one actor have in flight.
///
/// Many segments with few offsets are repaired at once, but their records may be large. On a slow
/// link, their fetches would wait at the source until they time out, and each timeout discards a
/// partial copy.
///
/// Thread-safety: confined to that actor.
final class FetchSlots {
  private final Queue<BooleanSupplier> waiting = new ArrayDeque<>();
  private int free = BulkServer.READS_MAX;

  /// Runs `send` now, or when enough earlier fetches have ended.
  ///
  /// @param send returns whether it has sent a fetch, for which [#fetchEnded] must then be called
  void whenFree(BooleanSupplier send) {
    waiting.add(send);
    sendWaiting();
  }

  /// A fetch was answered or has failed.
  void fetchEnded() {
    free++;
    sendWaiting();
  }

  private void sendWaiting() {
    while (free > 0 && !waiting.isEmpty()) {
      if (waiting.remove().getAsBoolean()) {
        free--;
      }
    }
  }
}
