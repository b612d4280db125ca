package io.floe.storage.write;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/// The sync of the journal that commit groups have put off, and the callers who wait for it.
///
/// A group may skip its sync if all its segments are synced later (ADR 13). The sync becomes due
/// after a delay, when the store closes, or on [#request].
///
/// Thread-safety: [#request] any thread; the rest the store thread.
final class DeferredSync {
  /// The longest that written bytes wait for their sync to begin.
  static final long SYNC_DELAY_NANOS = 1_000_000_000L;

  /// A record may have the image of bytes that were acknowledged before it.
  private static final long JOURNAL_DELAY_NANOS = SYNC_DELAY_NANOS - CommitState.IMAGE_DELAY_NANOS;

  private final ManyToOneConcurrentLinkedQueue<CompletableFuture<Void>> requests =
      new ManyToOneConcurrentLinkedQueue<>();

  /// The requests that the running sync answers.
  private final List<CompletableFuture<Void>> covered = new ArrayList<>();

  /// Segments with records that are written but not synced.
  private final Set<SegmentTail> unsynced = new HashSet<>();

  private long unsyncedSinceNanos;

  /// Completes `done` when every frame that is written now is also synced.
  void request(CompletableFuture<Void> done) {
    requests.offer(done);
  }

  boolean hasUnsynced() {
    return !unsynced.isEmpty();
  }

  boolean isDue(boolean isStopping) {
    return !requests.isEmpty() || (hasUnsynced() && (isStopping || nanosUntilDue(1) == 0));
  }

  /// The time until the sync is due, at most `maxNanos`.
  long nanosUntilDue(long maxNanos) {
    return hasUnsynced()
        ? Math.clamp(unsyncedSinceNanos + JOURNAL_DELAY_NANOS - System.nanoTime(), 0, maxNanos)
        : maxNanos;
  }

  /// Records that a group ended without a sync.
  void defer(List<SegmentTail> group) {
    if (unsynced.isEmpty()) {
      unsyncedSinceNanos = System.nanoTime();
    }
    unsynced.addAll(group);
  }

  void beginSync() {
    CompletableFuture<Void> request;
    while ((request = requests.poll()) != null) {
      covered.add(request);
    }
  }

  /// Everything written before [#beginSync] is synced.
  void endSync() {
    if (hasUnsynced()) {
      unsynced.forEach(tail -> tail.committer.journalSynced());
      unsynced.clear();
    }
    covered.forEach(each -> each.complete(null));
    covered.clear();
  }
}
