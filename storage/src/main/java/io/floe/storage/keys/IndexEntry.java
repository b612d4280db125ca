package io.floe.storage.keys;

import io.floe.model.keys.KeyDigest;

/// One record in a key index.
///
/// @param value the record's version, or 0, with the sign bit set for a tombstone
public record IndexEntry(long high, long low, long offset, long value)
    implements Comparable<IndexEntry> {
  /// Precedes every entry.
  public static final IndexEntry FIRST = new IndexEntry(Long.MIN_VALUE, Long.MIN_VALUE, 0, 0);

  /// A bound of a search. It precedes the key's entries that have both this offset and this
  /// version, or more.
  public static IndexEntry bound(KeyDigest key, long offset, long version) {
    return new IndexEntry(key.high(), key.low(), offset, version);
  }

  public static long valueOf(long version, boolean isTombstone) {
    return isTombstone ? version | Long.MIN_VALUE : version;
  }

  public long version() {
    return value & Long.MAX_VALUE;
  }

  public boolean isTombstone() {
    return value < 0;
  }

  /// The bound that follows this entry.
  public IndexEntry successor() {
    return new IndexEntry(high, low, offset + 1, 0);
  }

  boolean hasKeyOf(IndexEntry other) {
    return high == other.high && low == other.low;
  }

  /// Whether an entry with these fields lies before this bound. A key's versions rise with its
  /// offsets, so that is true of a prefix of any run.
  boolean follows(long otherHigh, long otherLow, long otherOffset, long otherValue) {
    if (high != otherHigh) {
      return otherHigh < high;
    }
    return low != otherLow
        ? otherLow < low
        : otherOffset < offset || (otherValue & Long.MAX_VALUE) < value;
  }

  /// By key, and then by offset.
  @Override
  public int compareTo(IndexEntry other) {
    if (high != other.high) {
      return Long.compare(high, other.high);
    }
    return low != other.low ? Long.compare(low, other.low) : Long.compare(offset, other.offset);
  }
}
