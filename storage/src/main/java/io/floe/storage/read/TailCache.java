package io.floe.storage.read;

import io.floe.storage.io.AlignedMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The chunks of one segment that are in memory: a contiguous range at its end.
///
/// Thread-safety: any thread.
public final class TailCache {
  private final ChunkPool pool;
  private final List<TailChunk> chunks = new ArrayList<>();

  public TailCache(ChunkPool pool) {
    this.pool = pool;
  }

  /// The chunk that holds `position`, or null.
  public synchronized @Nullable TailChunk chunkAt(long position) {
    int at = indexOf(position);
    return at < 0 ? null : chunks.get(at);
  }

  /// The position of the first byte that is in memory, or 0 if there is none.
  public synchronized long startPosition() {
    return chunks.isEmpty() ? 0 : chunks.getFirst().position();
  }

  /// The chunk of the writer's next byte, a new one if none holds it.
  ///
  /// @param neededBytes what the writer has to put from there on
  public TailChunk chunkToWrite(long position, int neededBytes) {
    TailChunk chunk = chunkAt(position);
    if (chunk == null) {
      chunk = pool.take(this, position, neededBytes);
      synchronized (this) {
        chunks.add(chunk);
      }
    }
    return chunk;
  }

  /// Brings the beginning of a chunk back. Readers find it when it is there.
  public void restore(long position, ByteBuffer source, int sizeBytes) {
    TailChunk chunk = pool.take(this, position, AlignedMemory.ALIGNMENT_BYTES);
    chunk.bytes.put(0, source, 0, sizeBytes);
    synchronized (this) {
      chunks.add(chunk);
    }
  }

  /// The chunks that hold [from, to), each pinned, or null when not all of it is in memory.
  public synchronized @Nullable List<TailChunk> pin(long from, long to) {
    int first = indexOf(from);
    if (first < 0 || chunks.getLast().endPosition() < to) {
      return null;
    }
    int last = first;
    while (chunks.get(last).endPosition() < to) {
      last++;
    }
    List<TailChunk> pinned = new ArrayList<>(chunks.subList(first, last + 1));
    pinned.forEach(TailChunk::retain);
    return pinned;
  }

  /// Offers chunks to the pool that became full, durable and written.
  public synchronized void becameWritten(long fromPosition, long toPosition) {
    for (int i = chunks.size() - 1; i >= 0; i--) {
      TailChunk chunk = chunks.get(i);
      if (chunk.endPosition() <= fromPosition) {
        break;
      }
      if (chunk.endPosition() <= toPosition) {
        pool.offerForEviction(chunk);
      }
    }
  }

  /// Offers every chunk: nothing is added or written any more.
  public synchronized void becameFinal() {
    chunks.forEach(pool::offerForEviction);
  }

  /// Lets go of a chunk and of all before it, so that what remains is contiguous.
  synchronized void evict(TailChunk chunk, long assignment) {
    int at = chunk.assignment() == assignment ? chunks.indexOf(chunk) : -1;
    for (int i = 0; i <= at; i++) {
      chunks.get(i).release();
    }
    chunks.subList(0, at + 1).clear();
  }

  /// Lets go of everything.
  public synchronized void clear() {
    chunks.forEach(TailChunk::release);
    chunks.clear();
  }

  private int indexOf(long position) {
    // Appends and commits want the end, and a search would touch chunks that left the CPU's cache.
    if (!chunks.isEmpty() && position >= chunks.getLast().position()) {
      return position < chunks.getLast().endPosition() ? chunks.size() - 1 : -1;
    }
    int low = 0;
    int high = chunks.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      TailChunk chunk = chunks.get(middle);
      if (position < chunk.position()) {
        high = middle - 1;
      } else if (position >= chunk.endPosition()) {
        low = middle + 1;
      } else {
        return middle;
      }
    }
    return -1;
  }
}
