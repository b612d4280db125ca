package io.floe.consensus.replication.core;

/// Bounds of one writer. Beyond any of the first four appends are refused as overloaded.
///
/// @param inflightBatchesMax appends that were assigned or wait for the original's commit
/// @param inflightBytesMax bytes of those that were assigned; one batch is taken in any case
/// @param queuedBatchesMax appends that wait for a roll
/// @param queuedBytesMax bytes of those; one batch is taken in any case
/// @param rollGraceNanos how long a roll waits for followers that are behind, once enough are not
/// @param leadershipResendNanos between two askings of one tenure check
/// @param leadershipTimeoutNanos after so long its outcome is unknown
/// @param stallNanos without a commit for so long, though something waits, the quorum has stalled
public record WriterSettings(
    int inflightBatchesMax,
    long inflightBytesMax,
    int queuedBatchesMax,
    long queuedBytesMax,
    long rollGraceNanos,
    long leadershipResendNanos,
    long leadershipTimeoutNanos,
    long stallNanos) {
  private static final long MILLIS = 1_000_000;
  public static final WriterSettings DEFAULT =
      new WriterSettings(10_000, 32L << 20, 10_000, 32L << 20);

  public WriterSettings {
    if (inflightBatchesMax < 1
        || inflightBytesMax < 1
        || queuedBatchesMax < 1
        || queuedBytesMax < 1) {
      throw new IllegalArgumentException(
          "every bound of a writer must be positive: inflight "
              + inflightBatchesMax
              + " batches, "
              + inflightBytesMax
              + " bytes, queued "
              + queuedBatchesMax
              + " batches, "
              + queuedBytesMax
              + " bytes");
    }
    if (rollGraceNanos < 0
        || leadershipResendNanos < 1
        || leadershipTimeoutNanos < 1
        || stallNanos < 1) {
      throw new IllegalArgumentException(
          "every timeout of a writer must be positive: roll "
              + rollGraceNanos
              + " ns, leadership check "
              + leadershipResendNanos
              + " and "
              + leadershipTimeoutNanos
              + " ns, stall "
              + stallNanos
              + " ns");
    }
  }

  /// With the usual patience.
  public WriterSettings(
      int inflightBatchesMax, long inflightBytesMax, int queuedBatchesMax, long queuedBytesMax) {
    this(
        inflightBatchesMax,
        inflightBytesMax,
        queuedBatchesMax,
        queuedBytesMax,
        100 * MILLIS,
        200 * MILLIS,
        5_000 * MILLIS,
        2_000 * MILLIS);
  }
}
