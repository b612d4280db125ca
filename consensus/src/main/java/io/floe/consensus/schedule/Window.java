package io.floe.consensus.schedule;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;

/// The earliest pending records of a scan, in at most [#ENTRY_BYTES] each. When it is full, it
/// drops the latest ones and lowers its horizon. It has every scanned pending record before the
/// horizon.
///
/// Entries are in arrays in offset order, which a heap and a hash table index. A removed entry
/// stays until the arrays are full, and is then compacted away.
///
/// Thread-safety: none.
final class Window {
  static final int ENTRY_BYTES = 48;

  private static final int LENGTH_MIN = 64;

  /// In place of a size.
  private static final int REMOVED = 0;

  /// A record to deliver.
  record Entry(long dueMillis, long offset, int sizeBytes) {}

  private final boolean isKeyed;

  private long[] dues = new long[0];
  private long[] offsets = new long[0];

  /// Negative while the entry is taken.
  private int[] sizes = new int[0];

  /// Two words for each entry; both 0 without a key.
  private long[] hashes = new long[0];

  /// Entries, the earliest first. It has removed ones too.
  private int[] heap = new int[0];

  /// The newest entry of each key plus 1, by linear probing. That entry may be removed.
  private int[] table = new int[0];

  private int count;
  private int heapSize;
  private int pending;

  /// All entries before this one are removed.
  private int head;

  private final List<Integer> taken = new ArrayList<>();
  private Position horizon = Position.NEVER;

  /// The lowest offset of a record beyond the horizon.
  private long outside = Long.MAX_VALUE;

  /// The offset at which the scan continues.
  long next;

  Window(long from, boolean isKeyed) {
    this.next = from;
    this.isKeyed = isKeyed;
  }

  int size() {
    return pending;
  }

  Position horizon() {
    return horizon;
  }

  boolean isComplete() {
    return horizon.equals(Position.NEVER);
  }

  /// Removes the pending record with this key, if there is one.
  void remove(long high, long low) {
    int entry = table.length == 0 ? -1 : table[slotOf(high, low)] - 1;
    if (entry >= 0) {
      remove(entry);
    }
  }

  private void remove(int entry) {
    if (sizes[entry] != REMOVED) {
      sizes[entry] = REMOVED;
      pending--;
    }
  }

  /// Adds a record whose offset is the highest so far, and whose key has no pending record.
  void add(long dueMillis, long offset, int sizeBytes, long high, long low, int capacity) {
    if (count == dues.length && horizon.follows(dueMillis, offset)) {
      compact(capacity);
    }
    if (!horizon.follows(dueMillis, offset)) {
      outside = Math.min(outside, offset);
      return;
    }
    dues[count] = dueMillis;
    offsets[count] = offset;
    sizes[count] = sizeBytes;
    if (isKeyed) {
      hashes[2 * count] = high;
      hashes[2 * count + 1] = low;
    }
    pending++;
    index(count++);
  }

  private void index(int entry) {
    int at = heapSize++;
    for (; at > 0 && isBefore(entry, heap[(at - 1) / 2]); at = (at - 1) / 2) {
      heap[at] = heap[(at - 1) / 2];
    }
    heap[at] = entry;
    if (isKeyed && (hashes[2 * entry] | hashes[2 * entry + 1]) != 0) {
      table[slotOf(hashes[2 * entry], hashes[2 * entry + 1])] = entry + 1;
    }
  }

  private int slotOf(long high, long low) {
    int slot = (int) (((low & 0xFFFF_FFFFL) * table.length) >>> 32);
    while (table[slot] != 0
        && (hashes[2 * table[slot] - 2] != high || hashes[2 * table[slot] - 1] != low)) {
      slot = slot + 1 == table.length ? 0 : slot + 1;
    }
    return slot;
  }

  private boolean isBefore(int one, int other) {
    return dues[one] < dues[other] || (dues[one] == dues[other] && one < other);
  }

  /// Gives memory back if the capacity has fallen, or most entries are gone.
  void fit(int capacity) {
    if (dues.length > capacity || (dues.length > LENGTH_MIN && pending < dues.length / 8)) {
      compact(capacity);
    }
  }

  /// Removes what is finished, and makes the taken entries pending again.
  void retainUnfinished(Progress progress, int capacity) {
    taken.clear();
    for (int entry = head; entry < count; entry++) {
      sizes[entry] = Math.abs(sizes[entry]);
      if (progress.isFinished(dues[entry], offsets[entry])) {
        remove(entry);
      }
    }
    compact(capacity);
  }

  /// Leaves at least a quarter of the arrays free, so that its work is constant for each record.
  private void compact(int capacity) {
    int kept = capacity - Math.max(1, capacity / 4);
    if (pending > kept) {
      lowerHorizon(kept);
    }
    int to = 0;
    for (int entry = head; entry < count; entry++) {
      if (sizes[entry] != REMOVED) {
        dues[to] = dues[entry];
        offsets[to] = offsets[entry];
        sizes[to] = sizes[entry];
        if (isKeyed) {
          System.arraycopy(hashes, 2 * entry, hashes, 2 * to, 2);
        }
        to++;
      }
    }
    count = to;
    head = 0;
    heapSize = 0;
    resize(Math.min(capacity, Math.max(LENGTH_MIN, 2 * count)));
    for (int entry = 0; entry < count; entry++) {
      index(entry);
    }
  }

  private void resize(int length) {
    if (length == dues.length) {
      Arrays.fill(table, 0);
      return;
    }
    dues = Arrays.copyOf(dues, length);
    offsets = Arrays.copyOf(offsets, length);
    sizes = Arrays.copyOf(sizes, length);
    hashes = Arrays.copyOf(hashes, isKeyed ? 2 * length : 0);
    heap = new int[length];
    table = new int[isKeyed ? 2 * length : 0];
  }

  private void lowerHorizon(int kept) {
    long[] sorted = new long[pending];
    for (int entry = head, i = 0; entry < count; entry++) {
      if (sizes[entry] != REMOVED) {
        sorted[i++] = dues[entry];
      }
    }
    Arrays.sort(sorted);
    long limit = sorted[kept];
    int keptAtLimit = 0;
    while (keptAtLimit < kept && sorted[kept - 1 - keptAtLimit] == limit) {
      keptAtLimit++;
    }
    for (int entry = head; entry < count; entry++) {
      if (sizes[entry] != REMOVED
          && (dues[entry] > limit || (dues[entry] == limit && keptAtLimit-- <= 0))) {
        if (horizon.follows(dues[entry], offsets[entry])) {
          horizon = new Position(dues[entry], offsets[entry]);
        }
        outside = Math.min(outside, offsets[entry]);
        remove(entry);
      }
    }
  }

  /// The earliest pending entry that is not taken, or the horizon.
  Position first() {
    while (heapSize > 0 && sizes[heap[0]] == REMOVED) {
      pop();
    }
    return heapSize == 0 ? horizon : new Position(dues[heap[0]], offsets[heap[0]]);
  }

  /// Takes the earliest entries before a bound, and at least one if there is any. They stay until
  /// [#removeTaken], since their delivery may fail.
  List<Entry> take(Position bound, int countMax, long bytesMax) {
    List<Entry> entries = new ArrayList<>();
    for (long bytes = 0;
        entries.size() < countMax && bytes < bytesMax && bound.follows(first()) && heapSize > 0; ) {
      int entry = pop();
      entries.add(new Entry(dues[entry], offsets[entry], sizes[entry]));
      bytes += sizes[entry];
      sizes[entry] = -sizes[entry];
      taken.add(entry);
    }
    return entries;
  }

  void removeTaken() {
    taken.forEach(this::remove);
    taken.clear();
  }

  private int pop() {
    int first = heap[0];
    int moved = heap[--heapSize];
    int at = 0;
    for (int child = 1; child < heapSize; child = 2 * at + 1) {
      if (child + 1 < heapSize && isBefore(heap[child + 1], heap[child])) {
        child++;
      }
      if (!isBefore(heap[child], moved)) {
        break;
      }
      heap[at] = heap[child];
      at = child;
    }
    heap[at] = moved;
    return first;
  }

  /// The lowest offset that may be pending once the taken entries are delivered.
  long floor() {
    while (head < count && sizes[head] == REMOVED) {
      head++;
    }
    int entry = head;
    while (entry < count && sizes[entry] <= REMOVED) {
      entry++;
    }
    return Math.min(outside, entry < count ? offsets[entry] : next);
  }

  /// The earliest pending entries, for a report. It gives up behind many removed ones.
  List<Position> earliest(int countMax) {
    List<Position> found = new ArrayList<>();
    PriorityQueue<Integer> places =
        new PriorityQueue<>((one, other) -> isBefore(heap[one], heap[other]) ? -1 : 1);
    for (int entry : taken.subList(0, Math.min(countMax, taken.size()))) {
      found.add(new Position(dues[entry], offsets[entry]));
    }
    if (horizon.follows(first())) {
      places.add(0);
    }
    for (int visits = 0;
        found.size() < countMax && !places.isEmpty() && visits < 20 * countMax;
        visits++) {
      int at = places.remove();
      if (sizes[heap[at]] != REMOVED) {
        found.add(new Position(dues[heap[at]], offsets[heap[at]]));
      }
      for (int child = 2 * at + 1; child <= 2 * at + 2 && child < heapSize; child++) {
        places.add(child);
      }
    }
    return found;
  }
}
