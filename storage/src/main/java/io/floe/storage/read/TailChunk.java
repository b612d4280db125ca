package io.floe.storage.read;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Memory that mirrors a range of a segment file. It holds the bytes until the file has them, and
/// serves readers while they are recent.
///
/// Ownership: counted. The segment holds one count until the chunk is evicted, each pin one more;
/// the last one gives the memory back to the pool.
///
/// Thread-safety: the counts, any thread. Bytes below the segment's end never change, so whoever
/// learned of an end reads below it without a lock; only the writer writes, at or above it.
public final class TailChunk {
  /// Big-endian, for absolute access only.
  public final ByteBuffer bytes;

  /// The chunk that this one is a part of; null for a slab.
  final @Nullable TailChunk whole;

  /// Empty until it is first split. Guarded by the pool.
  private List<TailChunk> parts = List.of();

  private final ChunkPool pool;
  private final AtomicInteger holders = new AtomicInteger();
  private long position;

  /// The cache that holds it, for eviction.
  private volatile TailCache owner;

  /// Counts how often the memory was handed out.
  private volatile long assignment;

  TailChunk(ChunkPool pool, ByteBuffer bytes, TailCache owner, @Nullable TailChunk whole) {
    this.whole = whole;
    this.pool = pool;
    this.bytes = bytes;
    this.owner = owner;
  }

  /// The equal parts of its memory; always the same ones.
  List<TailChunk> parts(int count) {
    if (parts.isEmpty()) {
      int partBytes = sizeBytes() / count;
      parts =
          IntStream.range(0, count)
              .mapToObj(
                  i -> new TailChunk(pool, bytes.slice(i * partBytes, partBytes), owner, this))
              .toList();
    }
    return parts;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // One thread at a time: nobody else holds it.
  void assign(TailCache owner, long position) {
    this.owner = owner;
    this.position = position;
    assignment++;
    holders.set(1);
  }

  long assignment() {
    return assignment;
  }

  TailCache owner() {
    return owner;
  }

  /// File position of its first byte.
  public long position() {
    return position;
  }

  public int sizeBytes() {
    return bytes.capacity();
  }

  public long endPosition() {
    return position + bytes.capacity();
  }

  /// Counts a pin. The caller knows that somebody holds the chunk.
  void retain() {
    holders.incrementAndGet();
  }

  void release() {
    int left = holders.decrementAndGet();
    if (left == 0) {
      pool.giveBack(this);
    } else if (left < 0) {
      throw new IllegalStateException("chunk released more often than held");
    }
  }
}
