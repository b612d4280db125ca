package io.floe.storage.write;

import java.util.Arrays;

/// Where the latest batches of an open segment end: offset, position and chain digest, so that a
/// slice for a follower and its digests are found without walking over headers.
///
/// The first entry is a boundary before the oldest batch that it knows; the last one is the
/// segment's end. It grows with use, up to [#SIZE_MAX], and forgets the oldest at that size or when
/// their batches have left the tail cache, which thereby bounds the entries of all segments.
///
/// Thread-safety: none; the tail's lock.
final class BatchEnds {
  static final int SIZE_MAX = 4096;

  /// The offset lies before everything that is known.
  static final int FORGOTTEN = -1;

  /// The offset lies inside a batch, or behind the end.
  static final int NO_BOUNDARY = -2;

  private static final int SIZE_MIN = 4;
  private static final int SIZE_KEPT = 64;
  private static final int LONGS = 3;

  private long[] entries = new long[SIZE_MIN * LONGS];
  private int first;
  private int size;

  BatchEnds(long offset, long position, long digest) {
    reset(offset, position, digest);
  }

  /// Forgets all but one boundary, and the memory.
  final void reset(long offset, long position, long digest) {
    if (entries.length > SIZE_MIN * LONGS) {
      entries = new long[SIZE_MIN * LONGS];
    }
    first = 0;
    size = 0;
    add(offset, position, digest);
  }

  /// Whether the next entry would enlarge an array that is not small any more.
  boolean isAboutToGrow() {
    return size >= SIZE_KEPT && size < SIZE_MAX && size == entries.length / LONGS;
  }

  /// Forgets the boundaries before a position, except for the last one.
  void forgetBefore(long position) {
    int count = Math.min(size - 1, floorByPosition(position - 1) + 1);
    first = at(count) / LONGS;
    size -= count;
  }

  final void add(long offset, long position, long digest) {
    int capacity = entries.length / LONGS;
    if (size == capacity && capacity < SIZE_MAX) {
      long[] larger = Arrays.copyOf(entries, entries.length * 2);
      // Unrolled to its start; what was behind `first` comes first.
      int tail = (capacity - first) * LONGS;
      System.arraycopy(entries, first * LONGS, larger, 0, tail);
      System.arraycopy(entries, 0, larger, tail, entries.length - tail);
      entries = larger;
      first = 0;
      capacity *= 2;
    }
    if (size == capacity) {
      first = (first + 1) & (capacity - 1);
      size--;
    }
    int at = at(size);
    entries[at] = offset;
    entries[at + 1] = position;
    entries[at + 2] = digest;
    size++;
  }

  private int at(int number) {
    return ((first + number) & (entries.length / LONGS - 1)) * LONGS;
  }

  /// The number of the last entry.
  int last() {
    return size - 1;
  }

  long offset(int number) {
    return entries[at(number)];
  }

  long position(int number) {
    return entries[at(number) + 1];
  }

  long digest(int number) {
    return entries[at(number) + 2];
  }

  /// The entry of a boundary, or [#FORGOTTEN] or [#NO_BOUNDARY].
  int find(long offset) {
    int at = lastAtMost(0, offset);
    if (at < 0) {
      return FORGOTTEN;
    }
    return offset(at) == offset ? at : NO_BOUNDARY;
  }

  /// The last entry at or before a position; -1 when all lie behind it.
  int floorByPosition(long position) {
    return lastAtMost(1, position);
  }

  private int lastAtMost(int column, long value) {
    int low = 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (entries[at(middle) + column] <= value) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }
}
