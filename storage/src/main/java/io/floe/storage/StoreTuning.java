package io.floe.storage;

/// What tests set otherwise than users ever would.
///
/// @param journalBytes first size of each file of the tail journal
/// @param idleNanos how long a segment is not used before it gives up its memory and its open file
/// @param ioDepth operations in flight
/// @param poolIdleNanos how long a file waits to be used again before its bytes go back to the file
///   system
/// @param burstSegments so many new segments that wait at once get their files only later
/// @param checkpointBytes a checkpoint is written when so many bytes came since the last one, and
///   when the store is closed: about as many are read after a crash
/// @param checkpointSegmentBytes smaller segments are not in it
/// @param writeBackNanos bytes that only the journal has are flushed after one to two times this
/// @param format the lowest that the store uses
public record StoreTuning(
    long journalBytes,
    long idleNanos,
    int ioDepth,
    long poolIdleNanos,
    int burstSegments,
    long checkpointBytes,
    long checkpointSegmentBytes,
    long writeBackNanos,
    JournalFormat format) {
  /// Long enough for a topic that fills a segment within it to find the file of the one that just
  /// went, short enough that what was deleted is free within a minute.
  private static final long POOL_IDLE_NANOS = 30_000_000_000L;

  /// Also the age at which the records that only the journal has begin to be flushed.
  private static final long IDLE_NANOS = 30_000_000_000L;

  private static final long JOURNAL_BYTES = 16 << 20;
  private static final long SMALL_JOURNAL_BYTES = 1 << 20;

  public static final StoreTuning DEFAULT = new StoreTuning(JOURNAL_BYTES, IDLE_NANOS, 256);

  /// The tuning of a node or an embedded log, which raises the format itself.
  ///
  /// A store that keeps little in memory gets small journals: both are written when it is made, and
  /// those of a test wait for that.
  public static StoreTuning of(StoreSettings settings) {
    long journalBytes =
        Math.clamp(settings.tailCacheBytes() / 8, SMALL_JOURNAL_BYTES, JOURNAL_BYTES);
    return new StoreTuning(journalBytes, IDLE_NANOS, 256).withFormat(JournalFormat.ENDS);
  }

  /// With the newest format.
  public StoreTuning(long journalBytes, long idleNanos, int ioDepth) {
    this(
        journalBytes,
        idleNanos,
        ioDepth,
        POOL_IDLE_NANOS,
        8,
        4L << 30,
        1 << 20,
        idleNanos,
        JournalFormat.WRITE_AHEAD);
  }

  /// The time between two writes of a journal's links. It is 3 s by default, so that the three
  /// writes that outdate a copy take no longer than a node's other directories do.
  public long linkNanos() {
    return Math.clamp(idleNanos / 10, 1_000_000, IDLE_NANOS);
  }

  public StoreTuning withWriteBackNanos(long nanos) {
    return with(nanos, format);
  }

  public StoreTuning withFormat(JournalFormat lowest) {
    return with(writeBackNanos, lowest);
  }

  private StoreTuning with(long nanos, JournalFormat lowest) {
    return new StoreTuning(
        journalBytes,
        idleNanos,
        ioDepth,
        poolIdleNanos,
        burstSegments,
        checkpointBytes,
        checkpointSegmentBytes,
        nanos,
        lowest);
  }
}
