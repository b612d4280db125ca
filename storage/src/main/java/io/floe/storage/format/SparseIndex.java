package io.floe.storage.format;

import java.nio.ByteBuffer;
import java.util.Arrays;

/// Some of a segment's batches, by offset, position and time: one entry for each so many bytes.
///
/// An entry says of a batch that begins there: its offset, its position, and, of everything before
/// it, the chain digest and the largest timestamp. Since the largest timestamp so far never falls,
/// the interval that holds the first record at or after a time is found by bisection. Batches
/// between two entries are found by stepping from header to header.
///
/// On disk an entry is four big-endian longs: offset, position, digest, largest timestamp before.
///
/// Thread-safety: any thread. The index of an open segment may be thinned at any time: whoever
/// reads asks for entries, never for places between them.
public final class SparseIndex {
  public static final int ENTRY_BYTES = 32;

  /// Largest timestamp of no batches.
  public static final long NO_TIMESTAMP = -1;

  /// What is enough while nothing is appended. With one for each 16 KiB, the indexes of fifteen
  /// thousand idle segments took gigabytes.
  public static final int IDLE_INTERVAL_BYTES = 128 << 10;

  private static final int LONGS = 4;

  private long[] entries = new long[LONGS * 4];
  private int size;

  /// One entry.
  public record Entry(long offset, long position, long digest, long maxTimestampBefore) {}

  public synchronized void add(long offset, long position, long digest, long maxTimestampBefore) {
    int at = size * LONGS;
    if (at == entries.length) {
      entries = Arrays.copyOf(entries, LONGS * (size + Math.max(4, size / 4)));
    }
    entries[at] = offset;
    entries[at + 1] = position;
    entries[at + 2] = digest;
    entries[at + 3] = maxTimestampBefore;
    size++;
  }

  public synchronized int size() {
    return size;
  }

  public synchronized Entry get(int number) {
    int at = number * LONGS;
    return new Entry(entries[at], entries[at + 1], entries[at + 2], entries[at + 3]);
  }

  /// Keeps one entry for each so many bytes, and the last one, near which the next reads begin.
  public synchronized void thin(int intervalBytes) {
    int kept = 1;
    for (int i = 1; i < size; i++) {
      long sinceKept = entries[i * LONGS + 1] - entries[(kept - 1) * LONGS + 1];
      if (sinceKept >= intervalBytes || i == size - 1) {
        System.arraycopy(entries, i * LONGS, entries, kept * LONGS, LONGS);
        kept++;
      }
    }
    if (kept < size) {
      size = kept;
      entries = Arrays.copyOf(entries, kept * LONGS);
    }
  }

  /// The last entry at or before an offset. The first entry is the segment's first batch, so there
  /// is one for every offset from the base on once the segment has a batch.
  public synchronized Entry floorByOffset(long offset) {
    return get(Math.max(0, lastAtMost(0, offset)));
  }

  /// The number of the last entry at or before an offset, or -1. Only for an index that is not
  /// thinned.
  public synchronized int numberByOffset(long offset) {
    return lastAtMost(0, offset);
  }

  /// The offset of the first entry behind that one, [Long#MAX_VALUE] when there is none.
  public synchronized long nextOffset(long offset) {
    int next = Math.max(0, lastAtMost(0, offset)) + 1;
    return next < size ? entries[next * LONGS] : Long.MAX_VALUE;
  }

  /// The last entry at or before a position.
  public synchronized Entry floorByPosition(long position) {
    return get(Math.max(0, lastAtMost(1, position)));
  }

  /// The last entry before which there is no timestamp ≥ `timestamp`.
  public synchronized Entry floorByTimestamp(long timestamp) {
    int low = 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (entries[middle * LONGS + 3] >= timestamp) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return get(Math.max(0, low - 1));
  }

  private int lastAtMost(int column, long value) {
    int low = 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (entries[middle * LONGS + column] <= value) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  /// A copy without the entries at or behind a position.
  public synchronized SparseIndex below(long position) {
    SparseIndex copy = new SparseIndex();
    copy.size = lastAtMost(1, position - 1) + 1;
    copy.entries = Arrays.copyOf(entries, Math.max(4, copy.size) * LONGS);
    return copy;
  }

  synchronized byte[] encode(long belowPosition) {
    int count = lastAtMost(1, belowPosition - 1) + 1;
    ByteBuffer bytes = ByteBuffer.allocate(count * ENTRY_BYTES);
    for (int i = 0; i < count * LONGS; i++) {
      bytes.putLong(entries[i]);
    }
    return bytes.array();
  }

  static SparseIndex decode(ByteBuffer bytes, int count) {
    SparseIndex index = new SparseIndex();
    index.entries = new long[Math.max(1, count) * LONGS];
    index.size = count;
    for (int i = 0; i < count * LONGS; i++) {
      index.entries[i] = bytes.getLong();
    }
    return index;
  }
}
