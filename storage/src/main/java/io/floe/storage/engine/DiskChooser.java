package io.floe.storage.engine;

import java.util.Arrays;

/// Chooses disks for new segments in proportion to their free space, so that all fill up at the
/// same time. Always taking the emptiest would send every write to a disk that was just added.
///
/// Thread-safety: none. Source: smooth weighted round-robin.
final class DiskChooser {
  private final double[] credits;

  DiskChooser(int disks) {
    credits = new double[disks];
  }

  /// The index of the next disk, which has a weight above 0; -1 if none has.
  int next(long[] weights) {
    double total = Arrays.stream(weights).asDoubleStream().sum();
    int chosen = -1;
    for (int i = 0; i < weights.length; i++) {
      if (weights[i] > 0) {
        credits[i] += (double) weights[i] / total;
        if (chosen < 0 || credits[i] > credits[chosen]) {
          chosen = i;
        }
      }
    }
    if (chosen >= 0) {
      credits[chosen]--;
    }
    return chosen;
  }
}
