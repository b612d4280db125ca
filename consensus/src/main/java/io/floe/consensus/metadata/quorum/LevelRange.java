package io.floe.consensus.metadata.quorum;

import io.floe.model.metadata.FeatureLevel;

/// The feature levels that a release supports. They are numbers because a newer release reports
/// levels that this one does not know.
public record LevelRange(int lowest, int highest) {
  /// Release f4bb073f, which reports nothing.
  public static final LevelRange FIRST_RELEASE = new LevelRange(1, 1);

  public static final LevelRange THIS_RELEASE =
      new LevelRange(FeatureLevel.INITIAL.number(), FeatureLevel.HIGHEST.number());

  public LevelRange {
    if (lowest < 1 || highest < lowest) {
      throw new IllegalArgumentException("feature levels " + lowest + " to " + highest);
    }
  }

  public boolean contains(int level) {
    return lowest <= level && level <= highest;
  }

  @Override
  public String toString() {
    return lowest == highest ? "level " + lowest : "levels " + lowest + " to " + highest;
  }
}
