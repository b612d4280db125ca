package io.floe.api.group;

/// A place in a partition that a group has reached.
///
/// @param offset the next record to read
/// @param leaderEpoch epoch of the record before it, or -1 when unknown
/// @param metadata the committer's own words, at most 4,096 bytes (Kafka's
///   `offset.metadata.max.bytes`); often empty
public record CommittedOffset(long offset, int leaderEpoch, String metadata) {
  public CommittedOffset {
    if (offset < 0 || leaderEpoch < -1) {
      throw new IllegalArgumentException("offset " + offset + ", leader epoch " + leaderEpoch);
    }
  }

  /// Without epoch and metadata.
  public static CommittedOffset of(long offset) {
    return new CommittedOffset(offset, -1, "");
  }
}
