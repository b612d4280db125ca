package io.floe.actors.partition;

import io.floe.api.transaction.Verifier;
import io.floe.consensus.replication.core.OpenTransaction;
import io.floe.model.PartitionId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Connects this node's partition writers to the transaction coordinators, and collects what they
/// report for metrics and `floe doctor`. A partition without an open transaction has no entry.
///
/// Thread-safety: any thread.
public final class PartitionTransactions {
  /// How long an aborted orphan is reported. The log keeps the warning.
  static final Duration ORPHAN_RETENTION = Duration.ofHours(1);

  private static final int ORPHANS_MAX = 100;

  /// The open transactions of a partition, at most a second ago.
  ///
  /// @param unstableOffsets from the oldest one's first offset to the high watermark
  public record Open(int count, OpenTransaction oldest, long unstableOffsets) {}

  /// A transaction that a partition aborted because its coordinator did not know it.
  public record Orphan(
      PartitionId partition, long producerId, long firstOffset, long abortedNanos) {}

  private final Supplier<Verifier> verifier;
  private final LongSupplier nanoClock;
  private final Map<PartitionId, Open> open = new ConcurrentHashMap<>();
  private final ArrayDeque<Orphan> orphans = new ArrayDeque<>();
  private long orphanCount;

  /// @param verifier called only when a partition has a transaction
  public PartitionTransactions(Supplier<Verifier> verifier, LongSupplier nanoClock) {
    this.verifier = verifier;
    this.nanoClock = nanoClock;
  }

  Verifier verifier() {
    return verifier.get();
  }

  void report(PartitionId partition, Open transactions) {
    open.put(partition, transactions);
  }

  /// Removes a report, unless a later writer of the partition has replaced it.
  void withdraw(PartitionId partition, Open transactions) {
    open.remove(partition, transactions);
  }

  synchronized void orphanAborted(PartitionId partition, long producerId, long firstOffset) {
    orphanCount++;
    orphans.add(new Orphan(partition, producerId, firstOffset, nanoClock.getAsLong()));
    if (orphans.size() > ORPHANS_MAX) {
      orphans.remove();
    }
  }

  public SortedMap<PartitionId, Open> open() {
    return new TreeMap<>(open);
  }

  /// The latest orphans of the last hour, oldest first.
  public synchronized List<Orphan> recentOrphans() {
    long now = nanoClock.getAsLong();
    orphans.removeIf(orphan -> now - orphan.abortedNanos() >= ORPHAN_RETENTION.toNanos());
    return List.copyOf(orphans);
  }

  public synchronized long orphanCount() {
    return orphanCount;
  }
}
