package io.floe.mirror.core;

/// How long the source may hold a fetch of one partition.
///
/// Kafka 3.6 and 3.7 cancel a read from remote storage when a fetch's wait ends, and return neither
/// records nor an error (KAFKA-15776). So the wait doubles after each empty response below the
/// stable end, and stays until the partition has reached that end. A source that has the records at
/// hand responds at once, whatever the wait.
///
/// Thread-safety: none.
public final class FetchWait {
  public static final int MILLIS_MIN = 250;

  /// A request for metadata may wait behind a fetch, and must not time out for that.
  public static final int MILLIS_MAX = 8_000;

  private int millis = MILLIS_MIN;
  private int misses;

  public int millis() {
    return millis;
  }

  /// The responses in a row that had no batch, although the source has later offsets.
  public int misses() {
    return misses;
  }

  /// Takes a response with batches.
  ///
  /// @param isBehind whether they end below the stable end
  public void found(boolean isBehind) {
    misses = 0;
    millis = isBehind ? millis : MILLIS_MIN;
  }

  /// Takes a response without a batch.
  ///
  /// @param isBehind whether the fetched offset was below the stable end
  /// @param hasWaited whether the source had the whole wait, and did not respond early for another
  ///   partition
  public void missed(boolean isBehind, boolean hasWaited) {
    if (isBehind) {
      misses++;
      millis = hasWaited ? Math.min(2 * millis, MILLIS_MAX) : millis;
    } else {
      found(false);
    }
  }
}
