package io.floe.http.v1.records;

/// Where a read starts in a partition.
///
/// @param value the offset or timestamp; otherwise 0
record Start(Kind kind, long value) {
  static final Start EARLIEST = new Start(Kind.EARLIEST, 0);
  static final Start LATEST = new Start(Kind.LATEST, 0);

  enum Kind {
    EARLIEST,
    LATEST,
    OFFSET,
    TIMESTAMP
  }

  static Start offset(long offset) {
    return new Start(Kind.OFFSET, offset);
  }

  static Start timestamp(long timestamp) {
    return new Start(Kind.TIMESTAMP, timestamp);
  }
}
