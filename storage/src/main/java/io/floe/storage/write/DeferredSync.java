package io.floe.storage.write;

import io.floe.storage.StoreException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/// The work that commit groups have put off, and the callers who wait for it.
///
/// A group may skip the sync of segments that are synced later (ADR 0013), and the write of bytes
/// that the tail journal holds (ADRs 0014 and 0039). Either becomes due after a delay, when the
/// store closes, or on [#request].
///
/// Thread-safety: [#request] and [#journalAppends] any thread; the rest the store thread.
final class DeferredSync {
  /// The longest that written bytes wait for their sync to begin.
  static final long SYNC_DELAY_NANOS = 1_000_000_000L;

  /// The most deferred writes in one group: appends wait for that group.
  private static final int WRITES_PER_GROUP_MAX = 128;

  private final ManyToOneConcurrentLinkedQueue<CompletableFuture<Void>> requests =
      new ManyToOneConcurrentLinkedQueue<>();

  /// The requests that the running sync answers.
  private final List<CompletableFuture<Void>> covered = new ArrayList<>();

  private final Set<SegmentTail> unsynced = new LinkedHashSet<>();
  private long unsyncedSinceNanos;

  /// Segments with bytes that only the journal has, and since when; oldest first.
  private final SequencedMap<SegmentTail, Long> unwritten = new LinkedHashMap<>();

  private volatile boolean mayJournalAppends;
  private long writeDelayNanos;

  /// Sets how long a last block may stay in the journal; 0 writes it with its group.
  void writeDelayNanos(long nanos) {
    writeDelayNanos = nanos;
  }

  boolean mayDeferWrites() {
    return writeDelayNanos > 0;
  }

  void journalAppends() {
    mayJournalAppends = true;
  }

  /// Whether the journal may hold more of a segment than its last block.
  boolean mayJournalAppends() {
    return mayJournalAppends;
  }

  /// Completes `done` when everything that is durable now is also written and synced.
  void request(CompletableFuture<Void> done) {
    requests.offer(done);
  }

  /// Segments with bytes that are written but not synced.
  Set<SegmentTail> unsynced() {
    return unsynced;
  }

  boolean isSyncDue(boolean isStopping) {
    return !requests.isEmpty()
        || (!unsynced.isEmpty()
            && (isStopping || System.nanoTime() - unsyncedSinceNanos >= SYNC_DELAY_NANOS));
  }

  boolean isWriteDue(boolean isStopping) {
    return !unwritten.isEmpty()
        && (isStopping
            || !requests.isEmpty()
            || System.nanoTime() - oldestUnwrittenNanos() >= writeDelayNanos);
  }

  private long oldestUnwrittenNanos() {
    return unwritten.firstEntry().getValue();
  }

  /// The time until a sync or a write is due, at most `maxNanos`.
  long nanosUntilDue(long maxNanos) {
    long now = System.nanoTime();
    long toSync = unsynced.isEmpty() ? maxNanos : unsyncedSinceNanos + SYNC_DELAY_NANOS - now;
    long toWrite = unwritten.isEmpty() ? maxNanos : oldestUnwrittenNanos() + writeDelayNanos - now;
    return Math.clamp(Math.min(toSync, toWrite), 0, maxNanos);
  }

  /// Queues the oldest unwritten segments for the next group.
  void queueWrites(Queue<SegmentTail> dirty, boolean isStopping) {
    int left = isStopping || !requests.isEmpty() ? Integer.MAX_VALUE : WRITES_PER_GROUP_MAX;
    while (left > 0 && isWriteDue(isStopping)) {
      SegmentTail tail = unwritten.pollFirstEntry().getKey();
      if (tail.requestWrite()) {
        dirty.offer(tail);
      }
      left--;
    }
  }

  /// Moves the segments of which the journal has more than a last block into `target`. The caller
  /// writes them back.
  void takeJournaled(Set<SegmentTail> target) {
    unwritten.keySet().stream().filter(SegmentTail::needsWriteBack).forEach(target::add);
    target.forEach(unwritten::remove);
  }

  /// Records whether the group that just ended deferred this segment's write.
  void trackWrite(SegmentTail tail) {
    if (!tail.isInJournalOnly()) {
      unwritten.remove(tail);
    } else if (!unwritten.containsKey(tail)) {
      unwritten.put(tail, System.nanoTime());
    }
  }

  /// Records that a group ended without a sync.
  void deferSync(List<SegmentTail> group) {
    if (unsynced.isEmpty()) {
      unsyncedSinceNanos = System.nanoTime();
    }
    unsynced.addAll(group);
  }

  void beginSync() {
    CompletableFuture<Void> request;
    // While writes are deferred, the requests came after this group was formed and need the next.
    while (unwritten.isEmpty() && (request = requests.poll()) != null) {
      covered.add(request);
    }
  }

  /// Everything written before [#beginSync] is synced.
  void endSync() {
    unsynced.forEach(SegmentTail::becameSynced);
    unsynced.clear();
    covered.forEach(each -> each.complete(null));
    covered.clear();
  }

  void fail(StoreException cause) {
    covered.forEach(each -> each.completeExceptionally(cause));
    covered.clear();
    drainQueued(each -> each.completeExceptionally(cause));
  }

  void drainQueued(Consumer<CompletableFuture<?>> target) {
    CompletableFuture<Void> request;
    while ((request = requests.poll()) != null) {
      target.accept(request);
    }
  }
}
