package io.floe.storage.read;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The memory of a store's tail chunks: hands it out, takes it back, and evicts the oldest durable
/// chunks when there is more than the budget. Bytes that only the journal has do not count, because
/// they have a budget of their own.
///
/// Memory comes from direct buffers, which only the collector frees, and the collector does not
/// count what lies outside of the heap: a node would grow with each topic that it deletes. So the
/// pool keeps what comes back, up to a quarter more than the budget in all.
///
/// Thread-safety: any thread. Lock order: a cache's lock may be held when this one is taken, never
/// the other way round.
public final class ChunkPool {
  /// Sizes that chunks grow through as a segment grows: small topics cost kilobytes.
  private static final int[] SIZES = {4 << 10, 16 << 10, 64 << 10, 256 << 10, 1 << 20};

  private final long budgetBytes;
  private final LongSupplier journaledBytes;
  private final ArrayDeque<TailChunk>[] free = newQueues();

  /// Full and durable chunks that somebody holds, oldest first.
  private final SequencedSet<TailChunk> evictable = new LinkedHashSet<>();

  private long usedBytes;
  private long evictableBytes;
  private long freeBytes;

  /// Memory that was ever asked for, also what the collector has by now.
  private long allocatedBytes;

  public ChunkPool(long budgetBytes, LongSupplier journaledBytes) {
    this.journaledBytes = journaledBytes;
    this.budgetBytes = budgetBytes;
  }

  @SuppressWarnings({"unchecked", "rawtypes"})
  private static ArrayDeque<TailChunk>[] newQueues() {
    ArrayDeque<TailChunk>[] queues = new ArrayDeque[SIZES.length];
    for (int i = 0; i < queues.length; i++) {
      queues[i] = new ArrayDeque<>();
    }
    return queues;
  }

  /// A chunk for `position`, sized by how far the segment has come, and smaller when many segments
  /// share the budget.
  TailChunk take(TailCache owner, long position, int neededBytes) {
    int sizeClass = 0;
    while (sizeClass < SIZES.length - 1
        && (SIZES[sizeClass] < position || SIZES[sizeClass] < neededBytes)) {
      sizeClass++;
    }
    TailChunk chunk;
    synchronized (this) {
      // A chunk that is not full cannot be evicted: large ones for thousands of segments that are
      // appended to would take gigabytes. They get at most half of the budget, or full chunks would
      // be evicted before followers and consumers have read them. Each takes a quarter of the rest.
      long pinnedBytes = countedBytes() - evictableBytes;
      while (sizeClass > 0
          && 4L * SIZES[sizeClass - 1] >= neededBytes
          && pinnedBytes + 4L * SIZES[sizeClass] > budgetBytes / 2) {
        sizeClass--;
      }
      chunk = free[sizeClass].pollLast();
      usedBytes += SIZES[sizeClass];
      if (chunk != null) {
        freeBytes -= SIZES[sizeClass];
      } else {
        allocatedBytes += SIZES[sizeClass];
        makeRoom();
      }
    }
    if (chunk == null) {
      chunk = new TailChunk(this, ByteBuffer.allocateDirect(SIZES[sizeClass]), owner);
    }
    chunk.assign(owner, position);
    trim();
    return chunk;
  }

  synchronized void giveBack(TailChunk chunk) {
    usedBytes -= chunk.sizeBytes();
    if (evictable.remove(chunk)) {
      evictableBytes -= chunk.sizeBytes();
    }
    for (int i = 0; i < SIZES.length; i++) {
      if (SIZES[i] == chunk.sizeBytes()) {
        free[i].addLast(chunk);
        freeBytes += chunk.sizeBytes();
      }
    }
    makeRoom();
  }

  private long countedBytes() {
    return usedBytes - journaledBytes.getAsLong();
  }

  /// Drops free chunks, large ones first, until used and free ones together keep to their bound.
  private void makeRoom() {
    for (int i = SIZES.length - 1; i >= 0; i--) {
      while (countedBytes() + freeBytes > budgetBytes + budgetBytes / 4 && !free[i].isEmpty()) {
        free[i].removeFirst();
        freeBytes -= SIZES[i];
      }
    }
  }

  /// Says that a chunk is full and durable: it may be evicted when its turn comes.
  synchronized void offerForEviction(TailChunk chunk) {
    if (evictable.add(chunk)) {
      evictableBytes += chunk.sizeBytes();
    }
  }

  /// Evicts until the budget is kept or nothing is left to evict. Called without a lock.
  void trim() {
    while (true) {
      Eviction oldest = pollOverBudget();
      if (oldest == null) {
        return;
      }
      oldest.owner.evict(oldest.chunk, oldest.assignment);
    }
  }

  /// A chunk to evict, if it still has that assignment: meanwhile it may have come back and gone to
  /// another segment.
  private record Eviction(TailCache owner, TailChunk chunk, long assignment) {}

  private synchronized @Nullable Eviction pollOverBudget() {
    if (countedBytes() <= budgetBytes || evictable.isEmpty()) {
      return null;
    }
    TailChunk chunk = evictable.removeFirst();
    evictableBytes -= chunk.sizeBytes();
    return new Eviction(chunk.owner(), chunk, chunk.assignment());
  }

  synchronized long usedBytes() {
    return usedBytes;
  }

  /// Used and free.
  synchronized long heldBytes() {
    return usedBytes + freeBytes;
  }

  synchronized long allocatedBytes() {
    return allocatedBytes;
  }
}
