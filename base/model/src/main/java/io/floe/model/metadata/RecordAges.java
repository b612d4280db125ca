package io.floe.model.metadata;

/// The ages of the original segments that a rewritten one descends from, as retention measures
/// them. Rewriting changes neither, so it makes no record look younger.
///
/// Units: milliseconds since 1970.
///
/// @param oldestMillis when the oldest of those segments got its newest record
/// @param newestMillis the same for the newest of them
public record RecordAges(long oldestMillis, long newestMillis) {
  public RecordAges {
    if (oldestMillis > newestMillis) {
      throw new IllegalArgumentException("ages from " + oldestMillis + " to " + newestMillis);
    }
  }

  /// The ages of two segments that are merged.
  public RecordAges with(RecordAges other) {
    return new RecordAges(
        Math.min(oldestMillis, other.oldestMillis), Math.max(newestMillis, other.newestMillis));
  }
}
