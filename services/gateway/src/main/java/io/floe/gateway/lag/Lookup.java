package io.floe.gateway.lag;

/// What a leader looks up in a partition for each key of a request.
public enum Lookup {
  /// The timestamp of the first record at or after an offset that is not a marker and not aborted;
  /// [#NO_RECORD] if there is none, or `Long.MAX_VALUE` if only a gap follows. An offset at or
  /// beyond the end has no result.
  TIMESTAMP_AT_OFFSET(1),

  /// The first offset at or after a timestamp, or the end. Because the answer will be committed,
  /// the leader first confirms that it has not been replaced.
  OFFSET_AT_TIMESTAMP(2);

  /// Earlier releases take it for a record of age 0.
  static final long NO_RECORD = Long.MAX_VALUE - 1;

  /// Part of the wire format.
  final int code;

  Lookup(int code) {
    this.code = code;
  }

  static Lookup of(int code) {
    for (Lookup lookup : values()) {
      if (lookup.code == code) {
        return lookup;
      }
    }
    throw new IllegalArgumentException("unknown lookup " + code);
  }
}
