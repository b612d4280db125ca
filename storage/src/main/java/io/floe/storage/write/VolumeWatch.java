package io.floe.storage.write;

import io.floe.storage.VolumeLoad;
import io.floe.storage.io.ResubmittingTransfers;

/// Watches whether a store's writes queue, for the [BandwidthSaver] and for operators.
///
/// Thread-safety: [#isSaving] and [#load] any thread; the rest the store thread.
final class VolumeWatch {
  final QueueingDelay journalWrites = new QueueingDelay();
  final QueueingDelay journalSyncs = new QueueingDelay();
  final QueueingDelay bypasses = new QueueingDelay();

  private record Counts(long nanos, long progressBytes, long writtenBytes, long operations) {}

  private final BandwidthSaver saver = new BandwidthSaver();
  private final VolumeLoads loads = new VolumeLoads();
  private final ResubmittingTransfers device;
  private final Backlog backlog;
  private Counts start;
  private volatile boolean isSaving;

  VolumeWatch(ResubmittingTransfers device, Backlog backlog) {
    this.device = device;
    this.backlog = backlog;
    this.start = count(System.nanoTime());
  }

  /// See [BandwidthSaver#isCongested].
  boolean isCongested() {
    return saver.isCongested();
  }

  /// See [BandwidthSaver].
  boolean isSaving() {
    return isSaving;
  }

  VolumeLoad load() {
    return loads.last();
  }

  /// Ends the period if that is due.
  ///
  /// @param awaitsWriteBack whether appends wait for write-back, or soon will
  void poll(long nowNanos, boolean awaitsWriteBack) {
    long periodNanos = nowNanos - start.nanos;
    if (periodNanos < BandwidthSaver.PERIOD_NANOS) {
      return;
    }
    Counts end = count(nowNanos);
    boolean isQueued = journalWrites.endPeriod(periodNanos);
    isQueued |= journalSyncs.endPeriod(periodNanos);
    isQueued |= bypasses.endPeriod(periodNanos);
    saver.endPeriod(isQueued, end.progressBytes - start.progressBytes, periodNanos);
    isSaving = saver.isSaving();
    long writtenBytes = end.writtenBytes - start.writtenBytes;
    isQueued |= awaitsWriteBack && writtenBytes > 0;
    loads.add(isQueued, writtenBytes, end.operations - start.operations, periodNanos);
    start = end;
  }

  private Counts count(long nowNanos) {
    return new Counts(
        nowNanos,
        backlog.committedBytes() - backlog.journaledBytes() / 2,
        device.writtenBytes(),
        device.writeOperations());
  }
}
