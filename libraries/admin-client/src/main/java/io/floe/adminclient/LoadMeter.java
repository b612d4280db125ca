package io.floe.adminclient;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/// Counts the responses of one run, in total and by the second.
///
/// Thread-safety: none.
final class LoadMeter {
  private static final long INTERVAL_NANOS = 1_000_000_000L;

  private final Consumer<LoadResult> eachSecond;
  private final Counts total;
  private Counts interval;

  private static final class Counts {
    final long beganNanos;
    final Histogram latency = new Histogram(3);
    final Map<String, Long> errors = new HashMap<>();
    long records;
    long bytes;

    Counts(long beganNanos) {
      this.beganNanos = beganNanos;
    }

    LoadResult until(long nowNanos) {
      return new LoadResult(
          (double) (nowNanos - beganNanos) / 1e9, records, bytes, latency, errors);
    }
  }

  LoadMeter(long nowNanos, Consumer<LoadResult> eachSecond) {
    this.eachSecond = eachSecond;
    total = new Counts(nowNanos);
    interval = new Counts(nowNanos);
  }

  void answered(long records, long bytes, long latencyNanos) {
    interval.records += records;
    interval.bytes += bytes;
    interval.latency.recordValue(Math.max(0, latencyNanos));
  }

  void failed(String error) {
    interval.errors.merge(error, 1L, Long::sum);
  }

  void tick(long nowNanos) {
    if (nowNanos - interval.beganNanos >= INTERVAL_NANOS) {
      eachSecond.accept(endInterval(nowNanos));
    }
  }

  LoadResult finish(long nowNanos) {
    var _ = endInterval(nowNanos);
    return total.until(nowNanos);
  }

  private LoadResult endInterval(long nowNanos) {
    LoadResult ended = interval.until(nowNanos);
    total.records += interval.records;
    total.bytes += interval.bytes;
    total.latency.add(interval.latency);
    interval.errors.forEach((error, count) -> total.errors.merge(error, count, Long::sum));
    interval = new Counts(nowNanos);
    return ended;
  }
}
