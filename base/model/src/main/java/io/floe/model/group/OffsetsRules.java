package io.floe.model.group;

/// The rules of this package that the simulator overrides, to show that its checkers catch a broken
/// one.
///
/// Thread-safety: immutable.
public class OffsetsRules {
  /// The rules of the protocol.
  public static final OffsetsRules SAFE = new OffsetsRules();

  protected OffsetsRules() {}

  /// Whether a full batch of a checkpoint may end after an entry. Only a key's last entry allows
  /// it: if a crash came between two, the first would look newer than the second.
  protected boolean mayEndBatch(boolean isLastOfKey) {
    return isLastOfKey;
  }
}
