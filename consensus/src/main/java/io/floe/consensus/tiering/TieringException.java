package io.floe.consensus.tiering;

import org.jspecify.annotations.Nullable;

/// A step of tiered storage failed. It may have taken effect all the same.
public final class TieringException extends Exception {
  private static final long serialVersionUID = 1;

  private final boolean isDamage;

  public TieringException(String message) {
    this(message, false, null);
  }

  public TieringException(String message, boolean isDamage, @Nullable Throwable cause) {
    super(message, cause);
    this.isDamage = isDamage;
  }

  /// Whether the store works, and an object is missing from it or corrupt.
  public boolean isDamage() {
    return isDamage;
  }
}
