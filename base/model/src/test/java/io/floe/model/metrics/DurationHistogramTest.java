package io.floe.model.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DurationHistogramTest {
  @Test
  void aBucketIncludesItsUpperBound() {
    DurationHistogram histogram = new DurationHistogram();
    for (long nanos : new long[] {-5, 100_000, 100_001, 30_000_000_000L, 30_000_000_001L}) {
      histogram.record(nanos);
    }

    assertThat(DurationHistogram.upperBoundsSeconds())
        .startsWith(0.0001, 0.00025)
        .endsWith(30, Double.POSITIVE_INFINITY)
        .hasSameSizeAs(histogram.counts());
    assertThat(histogram.counts()).startsWith(2, 1, 0).endsWith(0, 1, 1);
    assertThat(histogram.sumSeconds()).isEqualTo(60.000200002);
  }
}
