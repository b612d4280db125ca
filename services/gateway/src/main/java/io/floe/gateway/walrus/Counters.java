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
    Json json = new Json(true).object();
    json.key("connections").number(connections.sum());
    json.key("connections_refused").number(refusedConnections.sum());
    json.key("puts").number(puts.sum());
    json.key("put_bytes").number(putBytes.sum());
    json.key("gets").number(gets.sum());
    json.key("gets_empty").number(emptyGets.sum());
    json.key("gets_not_received").number(unreceived.sum());
    json.key("errors").number(errors.sum());
    json.key("bad_frames").number(badFrames.sum());
    return json.endObject().toString();
  }
}
