package io.floe.actors;

/// Seeds of randomized tests.
public final class Seeds {
  private Seeds() {}

  /// `-Dfloe.seed` if it is set; otherwise fixed in the default suite and fresh in the full one.
  public static long next() {
    return Long.getLong("floe.seed", Boolean.getBoolean("floe.test.full") ? System.nanoTime() : 1);
  }
}
