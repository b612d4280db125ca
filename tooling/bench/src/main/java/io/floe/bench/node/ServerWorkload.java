package io.floe.bench.node;

import io.floe.adminclient.ProduceLoad;
import io.floe.adminclient.ProduceOptions.Compression;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The produce workloads of `floe bench server`. Records have 1 KiB.
enum ServerWorkload {
  BULK(6, new ProduceLoad(1024, 128, 1, 2, 5), 1, 1.3),
  SMALL(6, new ProduceLoad(1024, 1, 1, 64, 1), 1.3, 1.5),
  WIDE(600, new ProduceLoad(1024, 4, 50, 4, 5), 1, 0),
  MANY(5_000, WIDE.load, 0, 3),
  LONE(1, new ProduceLoad(1024, 1, 1, 1, 1), 0, 0),
  MIXED(1, new ProduceLoad(1024, 1, 1, 1, 5).atRate(500), 0, 0),
  SKEWED(1, MIXED.load, 0, 0),
  STEADY(100, WIDE.load.atRate(24_000), 0, 0),
  SPREAD(1_000, STEADY.load, 0, 0),
  DELETION(100, STEADY.load, 0, 0),
  IDEMPOTENT(6, BULK.load.withBatches(Compression.NONE, true), 0, 0),
  LZ4(6, BULK.load.withBatches(Compression.LZ4, true), 0, 0),
  LOSS(6, BULK.load, 0, 0),
  DELAY(6, BULK.load, 0, 0),
  ENCRYPTED(6, BULK.load, 0, 1),

  // Only in the rented profile, whose targets are in RentedReport.
  USUAL(60, new ProduceLoad(1024, 16, 4, 4, 5), 0, 0),
  BACKLOG(60, new ProduceLoad(1024, 16, 60, 2, 5), 0, 0),
  JOURNAL(60, USUAL.load, 0, 0),
  WRITTEN(60, USUAL.load, 0, 0),
  BACKFILL(100, STEADY.load, 0, 0),
  LINK(6, BULK.load, 0, 0),
  REPAIR(6, BULK.load, 0, 0),
  LATENCY(6, new ProduceLoad(1024, 16, 1, 2, 5), 0, 0);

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

  /// Floe's rate divided by that of Kafka without syncs; 0 if there is no target. A cluster's
  /// target holds on Ethernet.
  double target(int nodes) {
    return nodes == 1 ? oneNodeTarget : clusterTarget;
  }

  /// Whether it is bulk with other traffic between the nodes, which one node does not have.
  boolean needsCluster() {
    return condition().isPresent();
  }

  /// What happens between the nodes, if it [#needsCluster].
  Optional<String> condition() {
    return Optional.ofNullable(
        switch (this) {
          case LOSS ->
              ServerLinks.LOSS_PER_MILLE / 10.0 + " % of the packets between nodes dropped";
          case DELAY -> ServerLinks.ROUND_TRIP.toMillis() + " ms added to every round trip";
          case ENCRYPTED -> "AES-GCM and TLS between Floe's nodes, and TLS between Kafka's";
          default -> null;
        });
  }

  boolean needsRented() {
    return compareTo(USUAL) >= 0;
  }

  /// The workloads of the rented profile.
  static List<ServerWorkload> rented(int nodes) {
    return nodes == 1
        ? List.of(BULK, USUAL, BACKLOG, JOURNAL, WRITTEN, DELETION, BACKFILL)
        : List.of(LINK, REPAIR, LATENCY);
  }

  /// Whether it runs without being named in `--only`.
  boolean isDefault(int nodes) {
    return this != MANY
        && !needsRented()
        && (nodes == 1 ? !needsCluster() : this != WIDE && !hasFixedRate());
  }

  /// Whether Kafka also runs it with a sync for every request.
  boolean hasSyncedPeer() {
    return this != MANY && !needsCluster() && (isMixed() || !hasFixedRate());
  }

  /// Whether only its latency counts.
  boolean hasFixedRate() {
    return load.recordsPerSecond() > 0;
  }

  /// The most that Floe's p99 may be on one node, divided by Kafka's; 0 if there is no target.
  double p99Target() {
    return switch (this) {
      case MIXED, SKEWED -> 1.5;
      case STEADY -> 1.3;
      case SPREAD -> 1.2;
      default -> 0;
    };
  }

  /// Whether it is a quiet topic beside a [MixedLoad].
  boolean isMixed() {
    return this == MIXED || this == SKEWED;
  }

  /// Whether a step writes so much that its topic must be deleted afterwards.
  boolean isLarge() {
    return load.batchRecords() == BULK.load.batchRecords();
  }
}
