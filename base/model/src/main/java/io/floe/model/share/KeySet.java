package io.floe.model.share;

import java.util.Arrays;

/// A set of key hashes with open addressing, which allocates only when it must grow.
///
/// Thread-safety: none.
final class KeySet {
  private long[] table = new long[0];
  private boolean isEmpty = true;

  /// Empties the set, and makes room for so many keys.
  void clear(int expected) {
    if (table.length < 2 * expected) {
      table = new long[Integer.highestOneBit(4 * expected - 1)];
    } else if (!isEmpty) {
      Arrays.fill(table, ScannedRecords.NO_KEY);
    }
    isEmpty = true;
  }

  boolean contains(long key) {
    return table[find(key)] == key;
  }

  void add(long key) {
    table[find(key)] = key;
    isEmpty = false;
  }

  private int find(long key) {
    int mask = table.length - 1;
    int index = Long.hashCode(key) & mask;
    while (table[index] != ScannedRecords.NO_KEY && table[index] != key) {
      index = (index + 1) & mask;
    }
    return index;
  }
}
