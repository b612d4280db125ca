package io.floe.consensus.tiering;

import java.util.Arrays;

/// A set of many numbers, at about 12 bytes each: a pebibyte has eight million objects.
///
/// Thread-safety: none.
final class LongSet {
  private long[] values = new long[64];
  private int size;
  private boolean isSorted = true;

  void add(long value) {
    if (size == values.length) {
      sort();
      values = Arrays.copyOf(values, Math.max(values.length, size + size / 2));
    }
    values[size++] = value;
    isSorted = false;
  }

  /// Sorts first if anything was added since the last call.
  boolean contains(long value) {
    sort();
    return Arrays.binarySearch(values, 0, size, value) >= 0;
  }

  private void sort() {
    if (isSorted) {
      return;
    }
    Arrays.sort(values, 0, size);
    int distinct = 0;
    for (int i = 0; i < size; i++) {
      if (i == 0 || values[i] != values[i - 1]) {
        values[distinct++] = values[i];
      }
    }
    size = distinct;
    isSorted = true;
  }
}
