package io.floe.model.metrics;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;

/// Counts durations in fixed buckets from 100 microseconds to 30 seconds.
///
/// Thread-safety: any thread. [#record] does not block, and threads that call it at once do not
/// compete for one cache line.
public final class DurationHistogram {
  private static final long[] BOUNDS_NANOS =
      Arrays.stream(
              new long[] {
                100,
                250,
                500,
                1_000,
                2_500,
                5_000,
                10_000,
                25_000,
                50_000,
                100_000,
                250_000,
                500_000,
                1_000_000,
                2_500_000,
                10_000_000,
                30_000_000
              })
          .map(micros -> micros * 1_000)
          .toArray();
  private static final int SUM = BOUNDS_NANOS.length + 1;

  /// A count for each bound, a count of the longer durations, and the sum of all.
  private final LongAdder[] cells = new LongAdder[SUM + 1];

  public DurationHistogram() {
    Arrays.setAll(cells, i -> new LongAdder());
  }

  /// The buckets' inclusive upper bounds in seconds. The last one is infinite.
  public static double[] upperBoundsSeconds() {
    double[] bounds = new double[SUM];
    Arrays.setAll(
        bounds, i -> i < BOUNDS_NANOS.length ? BOUNDS_NANOS[i] / 1e9 : Double.POSITIVE_INFINITY);
    return bounds;
  }

  /// Counts one duration. A negative one counts as zero.
  public void record(long nanos) {
    int bucket = 0;
    while (bucket < BOUNDS_NANOS.length && nanos > BOUNDS_NANOS[bucket]) {
      bucket++;
    }
    cells[bucket].increment();
    cells[SUM].add(Math.max(0, nanos));
  }

  /// Counts the durations of another histogram.
  public void add(DurationHistogram other) {
    for (int i = 0; i < cells.length; i++) {
      cells[i].add(other.cells[i].sum());
    }
  }

  /// The number of durations in each bucket, not cumulative.
  public long[] counts() {
    long[] counts = new long[SUM];
    Arrays.setAll(counts, i -> cells[i].sum());
    return counts;
  }

  public double sumSeconds() {
    return cells[SUM].sum() / 1e9;
  }
}
