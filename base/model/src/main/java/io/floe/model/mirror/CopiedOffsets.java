package io.floe.model.mirror;

/// The rules for the group offsets that a mirror copies.
public final class CopiedOffsets {
  /// The stored leader epoch of a copied offset. No client can commit it.
  public static final int MARK = -2;

  private CopiedOffsets() {}

  /// The rules that the simulator replaces to plant a bug.
  public interface Rules {
    Rules SAFE = new Rules() {};

    default boolean isCopied(int storedEpoch) {
      return storedEpoch == MARK;
    }
  }

  /// Whether a copy may replace what is stored.
  ///
  /// @param storedOffset negative if there is none
  public static boolean mayReplace(long storedOffset, int storedEpoch) {
    return mayReplace(storedOffset, storedEpoch, Rules.SAFE);
  }

  public static boolean mayReplace(long storedOffset, int storedEpoch, Rules rules) {
    return storedOffset < 0 || rules.isCopied(storedEpoch);
  }
}
