package io.floe.storage;

/// What tests set otherwise than users ever would.
///
/// @param journalBytes first size of each file of the tail journal
/// @param idleNanos how long a segment is not used before its file is closed
/// @param ioDepth operations in flight
/// @param poolIdleNanos how long a file waits to be used again before its bytes go back to the file
///   system
/// @param allocateGroupBytes from how many bytes in a group on a segment's file grows by blocks
///   that are not written in advance (ADR 0011)
/// @param checkpointBytes a checkpoint is written when so many bytes came since the last one, and
///   when the store is closed: about as many are read after a crash
/// @param checkpointSegmentBytes smaller segments are not in it
/// @param writeLaterNanos how long the last block of a segment stays in the journal alone at most,
///   until its write begins; 0 writes it with each group (ADR 0014)
public record StoreTuning(
    long journalBytes,
    long idleNanos,
    int ioDepth,
    long poolIdleNanos,
    int allocateGroupBytes,
    long checkpointBytes,
    long checkpointSegmentBytes,
    long writeLaterNanos) {
  private static final long WRITE_LATER_NANOS = 100_000_000L;
  private static final int ALLOCATE_GROUP_BYTES = 64 << 10;

  /// At the fullest, some two hundred groups of sixteen segments between two switches.
  private static final long JOURNAL_BYTES = 16 << 20;

  private static final long SMALL_JOURNAL_BYTES = 1 << 20;

  public static final StoreTuning DEFAULT = new StoreTuning(JOURNAL_BYTES, 30_000_000_000L, 256);

  /// A store that keeps little in memory gets small journals: both are written when it is made, and
  /// those of a test wait for that.
  public static StoreTuning of(StoreSettings settings) {
    long journalBytes =
        Math.clamp(settings.tailCacheBytes() / 8, SMALL_JOURNAL_BYTES, JOURNAL_BYTES);
    return new StoreTuning(journalBytes, 30_000_000_000L, 256);
  }

  /// Long enough for a topic that fills a segment within it to find the file of the one that just
  /// went, short enough that what was deleted is free within a minute.
  public StoreTuning(long journalBytes, long idleNanos, int ioDepth) {
    this(
        journalBytes,
        idleNanos,
        ioDepth,
        30_000_000_000L,
        ALLOCATE_GROUP_BYTES,
        4L << 30,
        1 << 20,
        WRITE_LATER_NANOS);
  }

  public StoreTuning withWriteLaterNanos(long nanos) {
    return new StoreTuning(
        journalBytes,
        idleNanos,
        ioDepth,
        poolIdleNanos,
        allocateGroupBytes,
        checkpointBytes,
        checkpointSegmentBytes,
        nanos);
  }
}
