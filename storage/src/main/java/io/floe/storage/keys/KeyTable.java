package io.floe.storage.keys;

import io.floe.model.keys.KeyDigest;
import java.util.Arrays;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The newest entries of a key index, in memory. They lie in the order of their offsets, and each
/// links to the previous one of its key.
///
/// Thread-safety: one thread adds and sorts; any thread searches.
final class KeyTable {
  private static final int INDEX_BITS = 20;
  static final int ENTRIES_MAX = 1 << INDEX_BITS;

  /// The entry, its link and its slots, in arrays that are three quarters full on average.
  static final int BYTES_PER_ENTRY = 64;

  private static final int LONGS = 4;

  /// Secret, so that no producer can crowd one slot.
  private final long multiplier = ThreadLocalRandom.current().nextLong() | 1;

  private long[] fields = new long[0];

  /// Entries are numbered from 1, so that 0 is none.
  private int[] previous = new int[1];

  private int[] slots = new int[2];
  private int size;

  synchronized int size() {
    return size;
  }

  synchronized void add(long high, long low, long offset, long value) {
    if (size == previous.length - 1) {
      grow();
    }
    int at = size * LONGS;
    fields[at] = high;
    fields[at + 1] = low;
    fields[at + 2] = offset;
    fields[at + 3] = value;
    int slot = slotOf(high, low);
    previous[++size] = slots[slot];
    slots[slot] = size;
  }

  private void grow() {
    int capacity = Math.max(16, 2 * size);
    fields = Arrays.copyOf(fields, capacity * LONGS);
    previous = Arrays.copyOf(previous, capacity + 1);
    slots = new int[2 * capacity];
    for (int number = 1; number <= size; number++) {
      slots[slotOf(field(number, 0), field(number, 1))] = number;
    }
  }

  private int slotOf(long high, long low) {
    int mask = slots.length - 1;
    int slot = (int) ((low * multiplier) >>> 40) & mask;
    while (slots[slot] != 0 && (field(slots[slot], 0) != high || field(slots[slot], 1) != low)) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  private long field(int number, int index) {
    return fields[(number - 1) * LONGS + index];
  }

  private IndexEntry entry(int number) {
    return new IndexEntry(field(number, 0), field(number, 1), field(number, 2), field(number, 3));
  }

  synchronized @Nullable IndexEntry latest(KeyDigest key) {
    int number = slots[slotOf(key.high(), key.low())];
    return number == 0 ? null : entry(number);
  }

  /// The first entries of the bound's key that follow the bound.
  synchronized List<IndexEntry> from(IndexEntry bound, int limit) {
    IntStream.Builder newestFirst = IntStream.builder();
    for (int number = slots[slotOf(bound.high(), bound.low())];
        number != 0
            && !bound.follows(bound.high(), bound.low(), field(number, 2), field(number, 3));
        number = previous[number]) {
      newestFirst.add(number);
    }
    int[] numbers = newestFirst.build().toArray();
    return IntStream.range(0, Math.min(limit, numbers.length))
        .mapToObj(i -> entry(numbers[numbers.length - 1 - i]))
        .toList();
  }

  /// All entries. Sorting the top bits of each hash together with the entry's number orders nearly
  /// all of them, and an insertion sort does the rest.
  Entries sorted() {
    long[] order = new long[size];
    Arrays.setAll(order, i -> (field(i + 1, 0) & -ENTRIES_MAX) | i);
    Arrays.sort(order);
    for (int i = 1; i < order.length; i++) {
      for (int k = i;
          k > 0
              && (order[k] ^ order[k - 1]) >>> INDEX_BITS == 0
              && entryAt(order[k]).compareTo(entryAt(order[k - 1])) < 0;
          k--) {
        long moved = order[k];
        order[k] = order[k - 1];
        order[k - 1] = moved;
      }
    }
    PrimitiveIterator.OfLong each = Arrays.stream(order).iterator();
    return () -> each.hasNext() ? entryAt(each.nextLong()) : null;
  }

  private IndexEntry entryAt(long ordered) {
    return entry((int) (ordered & (ENTRIES_MAX - 1)) + 1);
  }
}
