package io.floe.gateway.walrus;

import java.util.concurrent.atomic.LongAdder;

/// What this node's Walrus listener has done since it started.
///
/// Thread-safety: any thread.
final class Counters {
  final LongAdder connections = new LongAdder();
  final LongAdder refusedConnections = new LongAdder();
  final LongAdder puts = new LongAdder();
  final LongAdder putBytes = new LongAdder();
  final LongAdder gets = new LongAdder();
  final LongAdder emptyGets = new LongAdder();
  final LongAdder unreceived = new LongAdder();
  final LongAdder errors = new LongAdder();
  final LongAdder badFrames = new LongAdder();

  /// For `METRICS floe`.
  String json() {
    return Json.pretty(
        Json.object()
            .put("connections", connections.sum())
            .put("connections_refused", refusedConnections.sum())
            .put("puts", puts.sum())
            .put("put_bytes", putBytes.sum())
            .put("gets", gets.sum())
            .put("gets_empty", emptyGets.sum())
            .put("gets_not_received", unreceived.sum())
            .put("errors", errors.sum())
            .put("bad_frames", badFrames.sum()));
  }
}
