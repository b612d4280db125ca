package io.floe.model.batch;

/// A batch's part in a transaction.
public enum BatchKind {
  PLAIN,
  /// Records of a transaction.
  TRANSACTIONAL,
  /// The marker that commits its producer's open transaction.
  COMMIT,
  /// The marker that aborts its producer's open transaction.
  ABORT;

  public boolean isMarker() {
    return this == COMMIT || this == ABORT;
  }
}
