package io.floe.multijvm;

/// Which suite runs: `./floe test` or `./floe test --full`.
final class Suite {
  private Suite() {}

  static boolean isFull() {
    return Boolean.getBoolean("floe.test.full");
  }

  /// The number of rounds, kills or records for the suite that runs.
  static int scale(int inDefault, int inFull) {
    return isFull() ? inFull : inDefault;
  }
}
