package io.floe.consensus.metadata.core;

import io.floe.model.metadata.FeatureLevel;

/// Intact metadata of a feature level that this release does not have. The message is for the
/// operator. The codecs report it as the cause of a `MalformedBytes`.
public final class UnsupportedLevel extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  private UnsupportedLevel(String level) {
    super(
        "the cluster is at "
            + level
            + ", but this release of Floe supports only levels "
            + FeatureLevel.INITIAL.number()
            + " to "
            + FeatureLevel.HIGHEST.number()
            + ": use a newer release");
  }

  static UnsupportedLevel ofLevel(int number) {
    return new UnsupportedLevel("feature level " + number);
  }

  static UnsupportedLevel ofFormat(int version) {
    return new UnsupportedLevel("a feature level that uses metadata format version " + version);
  }
}
