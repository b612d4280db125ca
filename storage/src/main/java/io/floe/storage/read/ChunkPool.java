package io.floe.storage.read;

import static io.floe.storage.read.ChunkAllocator.SIZE_CLASSES;
import static io.floe.storage.read.ChunkAllocator.sizeBytes;

import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The memory of a store's tail chunks: hands it out, takes it back, and evicts the oldest durable
/// chunks when there is more than the budget. Bytes that only the journal has do not count, because
/// they have a budget of their own.
///
/// The pool keeps the memory that comes back, up to both budgets and a quarter of the first.
///
/// Thread-safety: any thread. Lock order: a cache's lock may be held when this one is taken, never
/// the other way round.
public final class ChunkPool {
  private final long budgetBytes;
  private final LongSupplier journaledBytes;
  private final long heldBytesMax;
  private final ChunkAllocator allocator = new ChunkAllocator(this);

  /// Full and durable chunks that somebody holds, oldest first.
  private final SequencedSet<TailChunk> evictable = new LinkedHashSet<>();

  private long usedBytes;
  private long evictableBytes;

  public ChunkPool(long budgetBytes, long journaledBytesMax, LongSupplier journaledBytes) {
    this.journaledBytes = journaledBytes;
    this.budgetBytes = budgetBytes;
    // As a double, because either budget may stand for "unlimited".
    this.heldBytesMax = (long) (1.25 * (double) budgetBytes + (double) journaledBytesMax);
  }

  /// A chunk for `position`, sized by how far the segment has come, and smaller when many segments
  /// share the budget.
  TailChunk take(TailCache owner, long position, int neededBytes) {
    int sizeClass = 0;
    while (sizeClass < SIZE_CLASSES - 1 && sizeBytes(sizeClass) < Math.max(position, neededBytes)) {
      sizeClass++;
    }
    TailChunk chunk;
    while ((chunk = tryTake(sizeClass, neededBytes)) == null) {
      // Outside the lock, because it clears the memory.
      ByteBuffer slab = ByteBuffer.allocateDirect(ChunkAllocator.SLAB_BYTES);
      synchronized (this) {
        allocator.addSlab(slab, owner);
      }
    }
    chunk.assign(owner, position);
    trim();
    return chunk;
  }

  private synchronized @Nullable TailChunk tryTake(int wantedClass, int neededBytes) {
    // A chunk that is not full cannot be evicted: large ones for thousands of segments that are
    // appended to would take gigabytes. They get at most half of the budget, or full chunks would
    // be evicted before followers and consumers have read them. Each takes a quarter of the rest.
    long pinnedBytes = countedBytes() - evictableBytes;
    int sizeClass = wantedClass;
    while (sizeClass > 0
        && 4L * sizeBytes(sizeClass - 1) >= neededBytes
        && pinnedBytes + 4L * sizeBytes(sizeClass) > budgetBytes / 2) {
      sizeClass--;
    }
    TailChunk chunk = allocator.take(sizeClass);
    if (chunk == null && allocator.heldBytes() >= heldBytesMax) {
      chunk = allocator.takeSmaller(sizeClass);
    }
    if (chunk != null) {
      usedBytes += chunk.sizeBytes();
    }
    return chunk;
  }

  synchronized void giveBack(TailChunk chunk) {
    usedBytes -= chunk.sizeBytes();
    if (evictable.remove(chunk)) {
      evictableBytes -= chunk.sizeBytes();
    }
    allocator.giveBack(chunk);
    // Some slack, or a pool beyond its bound would drop and allocate slabs in turn.
    allocator.shrinkTo(Math.max(heldBytesMax, usedBytes + 2L * ChunkAllocator.SLAB_BYTES));
  }

  private long countedBytes() {
    return usedBytes - journaledBytes.getAsLong();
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
    return allocator.heldBytes();
  }

  synchronized long allocatedBytes() {
    return allocator.allocatedBytes();
  }
}
