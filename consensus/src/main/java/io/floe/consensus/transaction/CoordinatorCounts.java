package io.floe.consensus.transaction;

/// What a coordinator holds.
///
/// @param oldestOpenMillis the age of its oldest open transaction, or 0
public record CoordinatorCounts(int ids, int open, long oldestOpenMillis, int pendingMarkers) {
  public static final CoordinatorCounts NONE = new CoordinatorCounts(0, 0, 0, 0);

  public CoordinatorCounts plus(CoordinatorCounts other) {
    return new CoordinatorCounts(
        ids + other.ids,
        open + other.open,
        Math.max(oldestOpenMillis, other.oldestOpenMillis),
        pendingMarkers + other.pendingMarkers);
  }
}
