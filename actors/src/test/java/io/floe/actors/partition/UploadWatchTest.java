package io.floe.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.model.metrics.DurationHistogram;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class UploadWatchTest {
  private final AtomicLong seconds = new AtomicLong();
  private final UploadWatch watch = new UploadWatch(() -> TimeUnit.SECONDS.toNanos(seconds.get()));

  private void read(UploadWatch.Upload upload, long... offsets) {
    for (long offset : offsets) {
      seconds.addAndGet(30);
      upload.hasRead(offset);
    }
  }

  private List<Double> metric() {
    List<Double> values = new ArrayList<>();
    watch.collect(
        new MetricSink() {
          @Override
          public void value(Metric metric, double value, String... labels) {
            assertThat(metric).isEqualTo(Metric.TIERING_UPLOAD_STALL_SECONDS);
            values.add(value);
          }

          @Override
          public void histogram(Metric metric, DurationHistogram histogram, String... labels) {
            throw new AssertionError(metric);
          }
        });
    return values;
  }

  @Test
  void reportsAnUploadThatNeverGetsItsFirstByteUntilItEnds() {
    UploadWatch.Upload upload = watch.begin();
    seconds.set(59);
    assertThat(watch.findings()).isEmpty();
    assertThat(metric()).containsExactly(59.0);

    seconds.set(60);
    assertThat(watch.findings()).singleElement().returns("TIERING_BLOCKED", each -> each.kind());

    upload.close();
    assertThat(watch.findings()).isEmpty();
    assertThat(metric()).containsExactly(0.0);
  }

  @Test
  void countsTheChecksumAndTheFirstAttemptAsProgressButNoRepetition() {
    UploadWatch.Upload upload = watch.begin();
    read(upload, 0, 10, 20, 30, 0, 10);
    assertThat(metric()).containsExactly(0.0);

    read(upload, 0, 10, 0, 10);
    assertThat(metric()).containsExactly(120.0);

    read(upload, 20);
    assertThat(watch.findings()).isEmpty();
  }
}
