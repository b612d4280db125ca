package io.floe.actors.partition;

import io.floe.actors.metrics.TopicTraffic;
import io.floe.actors.transit.Passage;
import io.floe.actors.transit.Stubs;
import io.floe.actors.transit.Transit;
import io.floe.api.log.RackTraffic;
import io.floe.consensus.transit.Route;
import io.floe.consensus.transit.StubLog;
import io.floe.consensus.transit.TransitRules;
import io.floe.storage.OpenSegment;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The [StubLog] of one segment writer, which its links to followers in other racks share.
///
/// Thread-safety: belongs to the writer's actor.
final class SegmentStubs {
  private final Transit transit;
  private final TopicTraffic traffic;
  private final PartitionState partition;
  private final OpenSegment segment;
  private final StubLog<ByteBuffer> log =
      new StubLog<>(Transit.STUBS_KEPT_NANOS, TransitRules.SAFE);

  SegmentStubs(
      Transit transit, TopicTraffic traffic, PartitionState partition, OpenSegment segment) {
    this.traffic = traffic;
    this.transit = transit;
    this.partition = partition;
    this.segment = segment;
  }

  /// Notes the batch that the segment has just taken.
  ///
  /// @param digestBefore the segment's digest before it
  void appended(PartitionCommand.Append append, long baseOffset, long digestBefore) {
    Passage passage = append.onResult().passage();
    if (passage.route() != Route.STORE && !partition.hasStoreTransit()) {
      return;
    }
    ByteBuffer batch = append.batch();
    log.appended(
        new StubLog.Batch<>(
            baseOffset,
            segment.endOffset(),
            batch.remaining(),
            digestBefore,
            segment.digest(),
            System.nanoTime(),
            passage.route(),
            passage.block(),
            passage.block() == null
                ? null
                : Stubs.of(batch, baseOffset, segment.spec().epoch(), passage.position())));
  }

  void trim(long ackedEnd, long nowNanos) {
    if (!log.isEmpty()) {
      log.trim(ackedEnd, nowNanos);
    }
  }

  /// See [StubLog#plan]. Null for a topic that does not use the store.
  StubLog.@Nullable Frame<ByteBuffer> plan(long fromOffset, int maxBytes, long sentEnd) {
    return log.isEmpty() && !partition.hasStoreTransit()
        ? null
        : log.plan(fromOffset, maxBytes, sentEnd);
  }

  /// @param route null for a topic that does not use the store
  void sent(@Nullable Route route, int sizeBytes) {
    traffic.countByRack(RackTraffic.REPLICATION, route != Route.STORE, sizeBytes);
    if (route != null) {
      transit.sent(route, sizeBytes);
    }
  }
}
