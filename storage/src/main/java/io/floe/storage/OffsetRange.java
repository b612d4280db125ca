package io.floe.storage;

/// Offsets from `from` (first) to `to` (first after).
public record OffsetRange(long from, long to) {
  public OffsetRange {
    if (from < 0 || to < from) {
      throw new IllegalArgumentException("offset range [" + from + ", " + to + ")");
    }
  }

  public boolean isEmpty() {
    return from == to;
  }

  /// The part at or behind an offset; empty there when it lies before.
  public OffsetRange behind(long offset) {
    return to <= offset || isEmpty()
        ? new OffsetRange(offset, offset)
        : new OffsetRange(Math.max(from, offset), to);
  }

  public boolean contains(long offset) {
    return offset >= from && offset < to;
  }
}
