package io.floe.actors.metrics;

import io.floe.api.limits.Limit;
import io.floe.api.log.AppendResult;
import io.floe.api.log.RackBytes;
import io.floe.api.log.RackTraffic;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/// The counters of one topic on this node. Its partitions keep a reference to them.
///
/// Thread-safety: any thread. No method blocks, or allocates for each call.
public final class TopicTraffic {
  private final TrafficMetrics node;
  final String name;
  final LongAdder inBytes = new LongAdder();
  final LongAdder inRecords = new LongAdder();
  final LongAdder outBytes = new LongAdder();
  private final AtomicLongArray rackBytes = new AtomicLongArray(2 * RackTraffic.values().length);

  TopicTraffic(TrafficMetrics node, String name) {
    this.node = node;
    this.name = name;
  }

  /// A limit has refused an append. This allocates.
  public void refusedAt(Limit limit, String cause) {
    node.limits.record(limit, cause, "a producer of topic " + name);
  }

  /// Counts the result of an append. A duplicate adds no records: its original did.
  public void appendAnswered(AppendResult result, int sizeBytes, int records, long durationNanos) {
    switch (result) {
      case AppendResult.Acked acked -> {
        if (!acked.isDuplicate()) {
          inBytes.add(sizeBytes);
          inRecords.add(records);
        }
        node.appendDurations.record(durationNanos);
      }
      case AppendResult.Refused refused -> node.refusals.add(refused.reason(), 1);
      case AppendResult.Unknown _ -> {}
    }
  }

  public void invalidBatch() {
    node.invalidBatches.increment();
  }

  public void delivered(int sizeBytes) {
    outBytes.add(sizeBytes);
  }

  public void countByRack(RackTraffic traffic, boolean crosses, long sizeBytes) {
    rackBytes.addAndGet(index(traffic, crosses), sizeBytes);
  }

  public RackBytes byRack() {
    return new RackBytes(
        rackBytes.get(index(RackTraffic.REPLICATION, true)),
        rackBytes.get(index(RackTraffic.REPAIR, true)),
        rackBytes.get(index(RackTraffic.PRODUCE, true)),
        rackBytes.get(index(RackTraffic.FETCH, true)),
        withoutRack(inBytes, RackTraffic.PRODUCE),
        withoutRack(outBytes, RackTraffic.FETCH),
        rackBytes.get(index(RackTraffic.REPLICATION, false)));
  }

  /// Batches that were refused count by rack, but not in the total.
  private long withoutRack(LongAdder total, RackTraffic traffic) {
    return Math.max(
        0,
        total.sum() - rackBytes.get(index(traffic, true)) - rackBytes.get(index(traffic, false)));
  }

  @SuppressWarnings("EnumOrdinal") // Never stored or sent.
  private static int index(RackTraffic traffic, boolean crosses) {
    return 2 * traffic.ordinal() + (crosses ? 1 : 0);
  }
}
