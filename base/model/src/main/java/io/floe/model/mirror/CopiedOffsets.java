package io.floe.model.mirror;

/// The rules for the group offsets that a mirror copies.
public final class CopiedOffsets {
  /// The stored leader epoch of a copied offset. No client can commit it.
  public static final int MARK = -2;

  private CopiedOffsets() {}

  /// Whether a copy may replace what is stored.
  ///
  /// @param storedOffset negative if there is none
  public static boolean mayReplace(long storedOffset, int storedEpoch) {
    return storedOffset < 0 || storedEpoch == MARK;
  }

  /// The offset to commit for a group that is at `sourceOffset` (M4). Beyond the local end, a
  /// consumer would skip what clients write there after a failover.
  public static long clamp(long sourceOffset, long localEnd) {
    return Math.min(sourceOffset, localEnd);
  }
}
