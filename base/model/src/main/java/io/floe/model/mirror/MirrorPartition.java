package io.floe.model.mirror;

/// What the metadata knows of a mirrored partition. Its log end is the only checkpoint.
///
/// @param previous the source epoch before `latest` that has offsets
/// @param latest the source epoch of what is appended now, which may have no offset yet
/// @param skippedFrom with `skippedTo`, bounds the offsets that the source deleted before they were
///   copied; equal if there are none
/// @param promotedEnd the source's end at a planned promotion, else -1
public record MirrorPartition(
    Epoch previous, Epoch latest, long skippedFrom, long skippedTo, long promotedEnd) {

  public static final MirrorPartition NEW = new MirrorPartition(Epoch.NONE, Epoch.NONE, 0, 0, -1);

  /// The stored reason of a gap that was copied from the source.
  public static final String GAP_REASON = "the mirror's source has no records at these offsets";

  /// A leader epoch of the source, and the first local offset that belongs to it.
  public record Epoch(int number, long offset) {
    /// The number of offsets that cannot be compared with the source.
    public static final int UNKNOWN = -1;

    public static final Epoch NONE = new Epoch(UNKNOWN, 0);
  }

  /// The source epoch of the offset before `endOffset`, the local log end.
  public int epochBefore(long endOffset) {
    return latest.offset() < endOffset ? latest.number() : previous.number();
  }

  /// Where the log continues after `endOffset`, the local log end. That is further on if the latest
  /// epoch begins behind a wide gap of the source, and the log has not jumped there yet.
  public long continuation(long endOffset) {
    return latest.offset() - endOffset >= MirrorLimits.JUMP_MIN ? latest.offset() : endOffset;
  }

  /// The partition once a source epoch has begun.
  ///
  /// @param next begins at the local log end, or where the log is to jump
  public MirrorPartition followedBy(Epoch next) {
    Epoch before = latest.offset() < next.offset() ? latest : previous;
    return new MirrorPartition(before, next, skippedFrom, skippedTo, promotedEnd);
  }

  public MirrorPartition skipping(long from, long to) {
    return new MirrorPartition(
        previous, latest, hasSkipped() ? skippedFrom : from, to, promotedEnd);
  }

  public boolean hasSkipped() {
    return skippedFrom < skippedTo;
  }

  public MirrorPartition promotedAt(long endOffset) {
    return new MirrorPartition(previous, latest, skippedFrom, skippedTo, endOffset);
  }
}
