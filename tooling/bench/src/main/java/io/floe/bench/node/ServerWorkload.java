package io.floe.bench.node;

import io.floe.adminclient.ProduceLoad;
import io.floe.adminclient.ProduceOptions.Compression;
import java.util.Locale;

/// The produce workloads of `floe bench server`. Records have 1 KiB.
enum ServerWorkload {
  BULK(6, new ProduceLoad(1024, 128, 1, 2, 5), 1.3, 1.5),
  SMALL(6, new ProduceLoad(1024, 1, 1, 64, 1), 1.3, 2),
  WIDE(600, new ProduceLoad(1024, 4, 50, 4, 5), 1.3, 0),
  LONE(1, new ProduceLoad(1024, 1, 1, 1, 1), 0, 0),
  IDEMPOTENT(6, BULK.load.withBatches(Compression.NONE, true), 0, 0),
  LZ4(6, BULK.load.withBatches(Compression.LZ4, true), 0, 0);

  final int partitions;

  @SuppressWarnings("ImmutableEnumChecker") // A record of primitives and an enum.
  final ProduceLoad load;

  private final double oneNodeTarget;
  private final double clusterTarget;

  ServerWorkload(int partitions, ProduceLoad load, double oneNodeTarget, double clusterTarget) {
    this.partitions = partitions;
    this.load = load;
    this.oneNodeTarget = oneNodeTarget;
    this.clusterTarget = clusterTarget;
  }

  String title() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Floe's rate divided by that of Kafka without syncs; 0 if there is no target.
  double target(int nodes) {
    return nodes == 1 ? oneNodeTarget : clusterTarget;
  }

  /// Whether a step writes so much that its topic must be deleted afterwards.
  boolean isLarge() {
    return load.batchRecords() == BULK.load.batchRecords();
  }
}
