package io.floe.storage.write;

import io.floe.storage.StoreException;
import io.floe.storage.io.ResubmittingTransfers;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/// Writes the full blocks of large appends while the previous commit group is being synced, so that
/// their own group has little left to write.
///
/// Recovery does not notice. No journal record names these bytes yet, and the acknowledged bytes in
/// their first block are in the journal, as for any write of a group.
///
/// Thread-safety: [#offer] any thread; the rest the store thread. Source: ADR 39.
final class EarlyWrites {
  /// Set, beside [GroupCommit#OPERATION_FLAG], in the number of every early write.
  static final long OPERATION_FLAG = 1L << 61;

  private final ResubmittingTransfers device;
  private final Consumer<StoreException> failStore;
  private final ManyToOneConcurrentLinkedQueue<SegmentTail> offered =
      new ManyToOneConcurrentLinkedQueue<>();
  private final Long2ObjectHashMap<FileWrite> running = new Long2ObjectHashMap<>();
  private long count;
  private boolean wasOffered;

  EarlyWrites(ResubmittingTransfers device, Consumer<StoreException> failStore) {
    this.device = device;
    this.failStore = failStore;
  }

  /// Notes a segment that took a large append.
  void offer(SegmentTail tail) {
    offered.offer(tail);
  }

  boolean hasOffers() {
    return !offered.isEmpty();
  }

  /// Drops the offers, because a group is about to take their bytes. Returns whether there were any
  /// since the last call.
  boolean endOffers() {
    boolean hadAny = wasOffered;
    wasOffered = false;
    while (offered.poll() != null) {
      hadAny = true;
    }
    return hadAny;
  }

  int inFlight() {
    return running.size();
  }

  /// Submits writes until `inFlightMax` of them run, and leaves the rest to their group. No write
  /// of a group may be in flight.
  void submit(int inFlightMax) {
    SegmentTail tail;
    while ((tail = offered.poll()) != null) {
      wasOffered = true;
      FileWrite write;
      while (running.size() < inFlightMax && (write = tail.nextEarlyWrite()) != null) {
        long operation = GroupCommit.OPERATION_FLAG | OPERATION_FLAG | count++;
        running.put(operation, write);
        device.write(write.file(), write.position(), write.source(), operation);
      }
    }
  }

  void onComplete(long operation, int result) {
    running.remove(operation).check(result, failStore);
  }
}
