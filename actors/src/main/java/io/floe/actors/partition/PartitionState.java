package io.floe.actors.partition;

import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionLog.EpochEnd;
import io.floe.consensus.placement.LaggingReplicas;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.mirror.MirrorPartition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pcollections.PVector;

/// The chain and the watermarks of one partition. The partition's actors publish them, and readers
/// use them without locking.
///
/// The router publishes a chain before it starts the writer of the chain's last segment, so a chain
/// is always visible before a high watermark inside it. A reader that loads [#readableEnd] first
/// and [#record] second therefore finds the segment of every readable offset.
///
/// Thread-safety: any thread.
final class PartitionState {
  /// A replica that has not advanced for so long may be stuck.
  private static final long KEEPING_UP_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final PartitionId id;
  private final HighWatermarkWaits waits = new HighWatermarkWaits();
  private final OpenSegmentTransactions transactions;
  private final ChainSwaps swaps;
  private final BooleanSupplier isStale;
  private volatile boolean isMirrored;
  private volatile boolean hasStoreTransit;
  private volatile @Nullable Listener listener;
  private volatile PartitionRecord record;

  /// Ahead of the record's log start offset just after a trim.
  private final AtomicLong logStart;

  /// Advanced by both the writer and the router.
  private final AtomicLong highWatermark;

  private final AtomicLong durableHere;
  private volatile long logEndOffset;
  private volatile @Nullable ReplicaProgress progress;
  private volatile boolean isDeleted;
  private volatile boolean isMoved;
  private volatile boolean isStopped;

  /// The durable end offset of each replica of a segment, as last reported to the writer.
  ///
  /// @param advancedNanos when each end last advanced
  private record ReplicaProgress(
      SegmentRecord segment, AtomicLongArray ends, AtomicLongArray advancedNanos) {

    /// Whether a replica has the record, or is keeping up and gets it next. The last replica always
    /// trails the commit, so a consumer at the log's end would otherwise never be sent there.
    boolean serves(int replica, long offset, long nowNanos) {
      long end = ends.get(replica);
      return end > offset
          || (end == offset
              && end > segment.baseOffset()
              && nowNanos - advancedNanos.get(replica) < KEEPING_UP_NANOS);
    }
  }

  /// Hears what ends the waits of readers, on the thread that caused it. Must not block.
  interface Listener {
    /// The readable end, the log start offset or the clean offset has advanced.
    void advanced();

    /// The epoch has changed, or the partition is no longer active.
    void interrupted();
  }

  /// Of a partition whose metadata is never stale.
  PartitionState(PartitionId id, PartitionRecord record) {
    this(id, record, () -> false);
  }

  /// @param isStale see [MetadataFreshness#isStale]
  PartitionState(PartitionId id, PartitionRecord record, BooleanSupplier isStale) {
    this.isStale = isStale;
    this.swaps = new ChainSwaps(record);
    this.id = id;
    this.record = record;
    this.transactions = new OpenSegmentTransactions(record);
    long committed = SegmentChain.sealedEnd(record);
    this.highWatermark = new AtomicLong(committed);
    this.logStart = new AtomicLong(record.logStartOffset());
    this.durableHere = new AtomicLong(committed);
    this.logEndOffset = committed;
  }

  OpenSegmentTransactions transactions() {
    return transactions;
  }

  ChainSwaps swaps() {
    return swaps;
  }

  /// Whether the chain may still have values that compaction has removed with their tombstones.
  boolean isStale() {
    return isStale.getAsBoolean();
  }

  void listen(Listener listener) {
    this.listener = listener;
  }

  private void advanced() {
    waits.passed(readableEnd());
    Listener current = listener;
    if (current != null) {
      current.advanced();
    }
  }

  private void wakeAll() {
    waits.wakeAll();
    Listener current = listener;
    if (current != null) {
      current.interrupted();
    }
  }

  void chainChanged(PartitionRecord changed) {
    boolean isNewEpoch = changed.last().epoch() != record.last().epoch();
    boolean isCleaner = changed.compaction().cleanOffset() > record.compaction().cleanOffset();
    swaps.applied(changed.compaction().generation());
    trimmed(changed.logStartOffset());
    transactions.chainChanged(changed);
    record = changed;
    long committed = SegmentChain.sealedEnd(changed);
    durableHere(committed);
    highWatermarkAdvanced(committed);
    swaps.published(changed);
    if (isCleaner) {
      advanced();
    }
    if (isNewEpoch) {
      wakeAll();
    }
  }

  /// Advances the log start offset. Must be called before any file below it is deleted.
  void trimmed(long logStartOffset) {
    if (logStart.getAndAccumulate(logStartOffset, Math::max) < logStartOffset) {
      advanced();
    }
  }

  void highWatermarkAdvanced(long offset) {
    if (highWatermark.getAndAccumulate(offset, Math::max) < offset) {
      if (logEndOffset < offset) {
        logEndOffset = offset;
      }
      advanced();
    }
  }

  /// The local replica of the open segment is durable up to `offset`.
  void durableHere(long offset) {
    if (durableHere.getAndAccumulate(offset, Math::max) < offset) {
      advanced();
    }
  }

  /// The end of what is both committed and durable here. Other replicas can commit records first.
  long readableEnd() {
    return Math.min(highWatermark.get(), durableHere.get());
  }

  /// A local writer starts a segment whose replicas are all empty.
  void writerBegins(SegmentRecord segment) {
    long[] ends = new long[segment.replicas().size()];
    Arrays.fill(ends, segment.baseOffset());
    progress =
        new ReplicaProgress(segment, new AtomicLongArray(ends), new AtomicLongArray(ends.length));
  }

  /// A replica of the locally written segment is durable up to `offset`.
  ///
  /// @param replica the index in the segment's replicas
  void replicaDurable(SegmentRecord segment, int replica, long offset) {
    ReplicaProgress known = progress;
    // A stopped writer can still report on its old segment.
    if (known != null
        && known.segment().id().equals(segment.id())
        && known.ends().getAndSet(replica, offset) < offset) {
      known.advancedNanos().set(replica, System.nanoTime());
    }
  }

  /// Adds the open segment's replicas that are behind the log end offset.
  void addBehind(List<LaggingReplicas.Behind> behind) {
    ReplicaProgress known = progress;
    if (known == null) {
      return;
    }
    SegmentRecord segment = known.segment();
    long end = logEndOffset;
    for (int i = 0; i < known.ends().length(); i++) {
      long durable = known.ends().get(i);
      if (durable < end && segment.id().equals(record.last().id())) {
        behind.add(
            new LaggingReplicas.Behind(
                segment.id(), segment.replicas().get(i).node(), durable, end));
      }
    }
  }

  void logEndAdvanced(long offset) {
    logEndOffset = offset;
  }

  void deleted() {
    isDeleted = true;
    wakeAll();
  }

  /// Another node writes the partition now. Committed records stay readable, but no reader waits.
  void moved() {
    isMoved = true;
    wakeAll();
  }

  void stopped() {
    isStopped = true;
    wakeAll();
  }

  boolean isDeleted() {
    return isDeleted;
  }

  boolean isStopped() {
    return isStopped;
  }

  /// Whether the watermarks can still advance.
  boolean isActive() {
    return !isDeleted && !isMoved && !isStopped;
  }

  PartitionRecord record() {
    return record;
  }

  PartitionId id() {
    return id;
  }

  int epoch() {
    return record.last().epoch();
  }

  long logStartOffset() {
    return logStart.get();
  }

  long highWatermark() {
    return highWatermark.get();
  }

  /// Where a read from `offset` begins: the end of the gap that it is in, or else `offset`. A
  /// reader in a gap that ends at the log start has missed no record, and must not be out of range:
  /// its reset policy could skip the records after the gap.
  long readStart(long offset) {
    PartitionRecord current = record;
    // A new chain is visible before its high watermark.
    return current.gaps().isEmpty()
        ? offset
        : Math.min(current.afterGaps(offset), Math.max(offset, highWatermark.get()));
  }

  long logEndOffset() {
    return logEndOffset;
  }

  /// See [PartitionLog#holders]. Every follower can read an evicted segment from its object.
  List<NodeId> holders(long offset, long nowNanos) {
    PartitionRecord current = record;
    SegmentRecord last = current.last();
    ReplicaProgress known = progress;
    List<NodeId> holders = new ArrayList<>();
    if (isDeleted
        || isMoved
        || offset < current.logStartOffset()
        || offset >= highWatermark.get()) {
      return holders;
    }
    SegmentRecord segment = SegmentChain.segmentOf(current.chain(), offset);
    for (int i = 0; i < last.replicas().size(); i++) {
      ReplicaId replica = last.replicas().get(i);
      boolean isHolder =
          segment.state() instanceof SegmentState.Sealed sealed
              ? segment.isEvicted() || sealed.replicas().contains(replica)
              : known != null
                  && known.segment().id().equals(segment.id())
                  && known.serves(i, offset, nowNanos);
      if (isHolder && !replica.node().equals(last.writer().node())) {
        holders.add(replica.node());
      }
    }
    return holders;
  }

  PartitionLog.Wait awaitBeyond(long offset, Runnable wake) {
    long from = SegmentChain.afterGap(record.chain(), offset);
    HighWatermarkWaits.Waiting wait = waits.add(from, wake);
    if ((readableEnd() > from || !isActive()) && wait.remove()) {
      ListenerCallback.run(wake);
    }
    return wait;
  }

  /// A rewritten segment has the epoch of its oldest input, so every epoch in it ends with it at
  /// the earliest, and no reader is told of a truncation that did not happen.
  ///
  /// A gap belongs to the epoch before it, with one exception: a reader of that very epoch learns
  /// where its lost records began. A reader that has passed the gap may name a later epoch that is
  /// not in the chain, because an empty segment is replaced by its successor.
  @Nullable EpochEnd endOf(int epoch) {
    long committed = highWatermark.get();
    PartitionRecord current = record;
    PVector<SegmentRecord> chain = current.chain();
    SegmentRecord segment = chain.get(SegmentChain.lastOf(chain, each -> each.epoch() <= epoch));
    if (segment.epoch() <= epoch) {
      // A sealed segment is committed even if the high watermark has not reached its end yet.
      long end = SegmentChain.endOf(segment, committed);
      boolean mayHaveReadLost = segment.epoch() == epoch && !isMirrorJumpAt(current, end);
      return new EpochEnd(
          segment.epoch(), mayHaveReadLost ? end : SegmentChain.afterGap(chain, end));
    }
    // Retention removed the epoch's segments, which may all have been empty: the epoch ended where
    // the log begins now, or before. "Unknown" would make a consumer reset its position and skip
    // records. No writer has epoch 0, so it can only stand for records that were removed.
    long begin = chain.get(0).baseOffset();
    return epoch > 0 || (epoch == 0 && begin > 0) ? new EpochEnd(epoch, begin) : null;
  }

  /// A mirror's jump loses no record, and the segment after it may have the same epoch.
  private static boolean isMirrorJumpAt(PartitionRecord partition, long offset) {
    return partition.gaps().stream()
        .anyMatch(
            gap -> gap.fromOffset() == offset && gap.reason().equals(MirrorPartition.GAP_REASON));
  }

  boolean hasStoreTransit() {
    return hasStoreTransit;
  }

  void storeTransit(boolean value) {
    hasStoreTransit = value;
  }

  boolean isMirrored() {
    return isMirrored;
  }

  /// Set before the first append, and cleared by the promotion.
  void mirrored(boolean value) {
    isMirrored = value;
  }
}
