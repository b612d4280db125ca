package io.floe.actors.metrics;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import java.util.concurrent.atomic.LongAdder;

/// Counts the crash signals that this node has received.
///
/// Thread-safety: any thread.
public final class CrashSignals implements MetricSource {
  private final LongAdder signals = new LongAdder();

  public void count() {
    signals.increment();
  }

  @Override
  public void collect(MetricSink sink) {
    sink.value(Metric.CRASH_SIGNALS_TOTAL, signals.doubleValue());
  }
}
