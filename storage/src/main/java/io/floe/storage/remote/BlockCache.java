package io.floe.storage.remote;

import io.floe.model.ObjectKey;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The blocks and footers that are in memory or being loaded, within one budget.
///
/// An entry gets its memory before its load begins, and keeps it while it is pinned. Other entries
/// are evicted, the least recently used first. A load that a reader needs waits for memory in
/// arrival order, and a prefetch is refused instead. An entry larger than the budget waits until it
/// is alone.
///
/// Thread-safety: any thread. No callback runs under the lock.
final class BlockCache {
  /// In place of a block's number.
  static final int FOOTER = -1;

  /// About what an entry takes on the heap besides its bytes.
  private static final int ENTRY_BYTES = 512;

  /// Blocks from this size to [SegmentObject#BLOCK_BYTES] get a reused direct buffer.
  private static final int POOLED_BYTES_MIN = SegmentObject.BLOCK_BYTES / 4;

  record Address(ObjectKey object, int block) {}

  /// A block or a footer. What its load sets is visible once [#loaded] has completed.
  static final class Entry {
    final Address key;
    final CompletableFuture<Entry> loaded = new CompletableFuture<>();
    @Nullable ObjectFooter footer;

    /// The offset after a block's last batch.
    long endOffset;

    private final int sizeBytes;
    private final boolean isPooled;
    private @Nullable ByteBuffer buffer;

    // Guarded by the cache.
    private int pins = 1;
    private boolean hasFailed;
    private int streak;

    private Entry(Address key, int sizeBytes) {
      this.key = key;
      this.sizeBytes = sizeBytes;
      isPooled =
          key.block != FOOTER
              && sizeBytes >= POOLED_BYTES_MIN
              && sizeBytes <= SegmentObject.BLOCK_BYTES;
    }

    private long chargeBytes() {
      return (long) ENTRY_BYTES + (isPooled ? SegmentObject.BLOCK_BYTES : sizeBytes);
    }

    /// For the load, outside the lock, because allocating clears the memory.
    ByteBuffer allocate() {
      if (buffer == null) {
        buffer =
            isPooled
                ? ByteBuffer.allocateDirect(SegmentObject.BLOCK_BYTES)
                : ByteBuffer.allocate(sizeBytes);
      }
      return bytes();
    }

    /// Valid while the entry is pinned.
    ByteBuffer bytes() {
      return Objects.requireNonNull(buffer).slice(0, sizeBytes);
    }
  }

  private record Waiting(Entry entry, Consumer<Entry> load) {}

  private final long budgetBytes;
  private final Map<Address, Entry> entries = new HashMap<>();
  private final SequencedSet<Entry> evictable = new LinkedHashSet<>();
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private final Queue<ByteBuffer> free = new ArrayDeque<>();
  private long usedBytes;
  private long evictableBytes;

  /// Entries with a streak: one for each sequential reader.
  private int sequentialReaders;

  BlockCache(long budgetBytes) {
    this.budgetBytes = budgetBytes;
  }

  /// Returns the entry, pinned. A new one is given to `load` once it has memory.
  ///
  /// @param load must not block, and must lead to [#endLoad]
  Entry pin(Address key, int sizeBytes, Consumer<Entry> load) {
    Entry entry;
    synchronized (this) {
      entry = entries.get(key);
      if (entry == null) {
        entry = new Entry(key, sizeBytes);
        entries.put(key, entry);
        waiting.add(new Waiting(entry, load));
      } else if (evictable.remove(entry)) {
        evictableBytes -= entry.chargeBytes();
      }
      entry.pins++;
    }
    startWaiting();
    return entry;
  }

  /// Adds an entry that no reader needs yet. Null if it exists or has no room; otherwise the caller
  /// must load it.
  synchronized @Nullable Entry tryAdd(Address key, int sizeBytes) {
    if (!waiting.isEmpty() || entries.containsKey(key)) {
      return null;
    }
    Entry entry = new Entry(key, sizeBytes);
    if (!reserve(entry, budgetBytes)) {
      return null;
    }
    entries.put(key, entry);
    return entry;
  }

  synchronized boolean contains(Address key) {
    return entries.containsKey(key);
  }

  /// A failure is not kept: the next reader loads the entry again.
  void endLoad(Entry entry, @Nullable Throwable failure) {
    if (failure == null) {
      entry.loaded.complete(entry);
    } else {
      synchronized (this) {
        entry.hasFailed = true;
        entries.remove(entry.key);
      }
      entry.loaded.completeExceptionally(failure);
    }
    unpin(entry);
  }

  void unpin(Entry entry) {
    synchronized (this) {
      if (--entry.pins > 0) {
        return;
      }
      if (entry.hasFailed) {
        release(entry);
      } else {
        evictable.add(entry);
        evictableBytes += entry.chargeBytes();
      }
    }
    startWaiting();
  }

  private void startWaiting() {
    Waiting next;
    while ((next = pollWaiting()) != null) {
      next.load.accept(next.entry);
    }
  }

  private synchronized @Nullable Waiting pollWaiting() {
    Waiting first = waiting.peek();
    return first != null && reserve(first.entry, Math.max(budgetBytes, first.entry.chargeBytes()))
        ? waiting.remove()
        : null;
  }

  private boolean reserve(Entry entry, long limitBytes) {
    if (usedBytes - evictableBytes + entry.chargeBytes() > limitBytes) {
      return false;
    }
    while (usedBytes + entry.chargeBytes() > limitBytes) {
      Entry oldest = evictable.removeFirst();
      evictableBytes -= oldest.chargeBytes();
      entries.remove(oldest.key);
      release(oldest);
    }
    usedBytes += entry.chargeBytes();
    entry.buffer = entry.isPooled ? free.poll() : null;
    while (heldBytes() > limitBytes) {
      free.remove();
    }
    return true;
  }

  private void release(Entry entry) {
    setStreak(entry, 0);
    usedBytes -= entry.chargeBytes();
    if (entry.isPooled && entry.buffer != null) {
      free.add(entry.buffer);
    }
    entry.buffer = null;
  }

  /// Returns how many blocks in a row a reader had finished before this entry, and forgets that.
  synchronized int takeStreak(Entry entry) {
    int streak = entry.streak;
    setStreak(entry, 0);
    return streak;
  }

  /// Notes that a reader will come to this entry next, if it is here.
  synchronized void expectReader(Address key, int streak) {
    Entry entry = entries.get(key);
    if (entry != null) {
      setStreak(entry, Math.max(entry.streak, streak));
    }
  }

  private void setStreak(Entry entry, int streak) {
    sequentialReaders += Integer.signum(streak) - Integer.signum(entry.streak);
    entry.streak = streak;
  }

  /// What one more sequential reader may prefetch. Half of the budget is shared out, so that blocks
  /// are read before they are evicted.
  synchronized long fairShareBytes() {
    return budgetBytes / 2 / (sequentialReaders + 1);
  }

  /// The memory of entries and of free buffers.
  synchronized long heldBytes() {
    return usedBytes + (long) free.size() * SegmentObject.BLOCK_BYTES;
  }

  synchronized long pinnedBytes() {
    return usedBytes - evictableBytes;
  }
}
