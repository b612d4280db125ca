package io.floe.simulation.tiering;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// What a simulated partition has committed. It has one transaction at a time.
final class PartitionContents {
  long highWatermark;

  /// The end offsets of the original segments, by base offset.
  final NavigableMap<Long, Long> segments = new TreeMap<>();

  /// The offsets of the markers, by the transactions' first offsets; that of the open one is
  /// `Long.MAX_VALUE`.
  private final NavigableMap<Long, Long> transactions = new TreeMap<>();

  /// Appends a record, or the open transaction's marker, or the first record of a transaction.
  void append(boolean isTransactionStep) {
    if (isTransactionStep) {
      long open = stableAt(highWatermark);
      transactions.put(open, open < highWatermark ? highWatermark : Long.MAX_VALUE);
    }
    highWatermark++;
  }

  /// The last stable offset of the prefix that ends at an offset.
  long stableAt(long endOffset) {
    Map.Entry<Long, Long> last = transactions.lowerEntry(endOffset);
    return last != null && last.getValue() >= endOffset ? last.getKey() : endOffset;
  }

  /// Where the shortest prefix ends that has all records and whole transactions below an offset.
  long completeAt(long endOffset) {
    Long marker = stableAt(endOffset) < endOffset ? transactions.get(stableAt(endOffset)) : null;
    return marker == null ? endOffset : Math.min(Long.MAX_VALUE - 1, marker) + 1;
  }
}
