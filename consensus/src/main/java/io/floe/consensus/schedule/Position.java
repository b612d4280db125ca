package io.floe.consensus.schedule;

/// A place in the order of delivery: by due time, and then by offset.
public record Position(long dueMillis, long offset) {
  /// After every record.
  static final Position NEVER = new Position(Long.MAX_VALUE, Long.MAX_VALUE);

  /// Whether a record is before this position.
  boolean follows(long recordDueMillis, long recordOffset) {
    return recordDueMillis < dueMillis || (recordDueMillis == dueMillis && recordOffset < offset);
  }

  boolean follows(Position other) {
    return follows(other.dueMillis, other.offset);
  }

  Position min(Position other) {
    return follows(other) ? other : this;
  }
}
