package io.floe.storage.read;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// A buddy allocator for tail chunks. It splits slabs of 1 MiB into quarters down to 4 KiB, and
/// joins free quarters again, so the same memory serves whatever sizes the load needs.
///
/// Only the collector frees a direct buffer. Buffers that were dropped for their size would pile up
/// until the JVM's limit forces a full collection.
///
/// Thread-safety: none.
final class ChunkAllocator {
  static final int SIZE_CLASSES = 5;
  static final int SLAB_BYTES = sizeBytes(SIZE_CLASSES - 1);

  private static final int PARTS = 4;

  private final ChunkPool pool;
  private final List<SequencedSet<TailChunk>> free = new ArrayList<>();
  private long heldBytes;
  private long allocatedBytes;

  ChunkAllocator(ChunkPool pool) {
    this.pool = pool;
    for (int i = 0; i < SIZE_CLASSES; i++) {
      free.add(new LinkedHashSet<>());
    }
  }

  static int sizeBytes(int sizeClass) {
    return 4096 << (2 * sizeClass);
  }

  /// A free chunk of this class, or null if that needs another slab.
  @Nullable TailChunk take(int sizeClass) {
    if (sizeClass == SIZE_CLASSES) {
      return null;
    }
    SequencedSet<TailChunk> chunks = free.get(sizeClass);
    if (chunks.isEmpty()) {
      TailChunk whole = take(sizeClass + 1);
      if (whole == null) {
        return null;
      }
      chunks.addAll(whole.parts(PARTS));
    }
    return chunks.removeLast();
  }

  /// The largest free chunk below this class, or null.
  @Nullable TailChunk takeSmaller(int sizeClass) {
    for (int i = sizeClass - 1; i >= 0; i--) {
      if (!free.get(i).isEmpty()) {
        return free.get(i).removeLast();
      }
    }
    return null;
  }

  void addSlab(ByteBuffer bytes, TailCache owner) {
    heldBytes += SLAB_BYTES;
    allocatedBytes += SLAB_BYTES;
    free.getLast().add(new TailChunk(pool, bytes, owner, null));
  }

  void giveBack(TailChunk chunk) {
    SequencedSet<TailChunk> chunks =
        free.get(Integer.numberOfTrailingZeros(chunk.sizeBytes() / sizeBytes(0)) / 2);
    chunks.add(chunk);
    TailChunk whole = chunk.whole;
    if (whole != null && chunks.containsAll(whole.parts(PARTS))) {
      whole.parts(PARTS).forEach(chunks::remove);
      giveBack(whole);
    }
  }

  /// Leaves free slabs to the collector until at most so much is held.
  void shrinkTo(long bytes) {
    while (heldBytes > bytes && !free.getLast().isEmpty()) {
      free.getLast().removeFirst();
      heldBytes -= SLAB_BYTES;
    }
  }

  /// Used and free.
  long heldBytes() {
    return heldBytes;
  }

  /// Memory that was ever asked for, also what the collector has by now.
  long allocatedBytes() {
    return allocatedBytes;
  }
}
