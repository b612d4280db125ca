package io.floe.http.listener;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.model.metrics.DurationHistogram;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// Answered requests by route and status.
///
/// Thread-safety: any thread.
final class RequestCounts implements MetricSource {
  private record Outcome(String route, String error) {}

  private final Map<Outcome, LongAdder> counts = new ConcurrentHashMap<>();
  private final Map<String, DurationHistogram> durations = new ConcurrentHashMap<>();

  /// @param route from a fixed set, never a client's text
  void record(String route, int status, long nanos) {
    Outcome outcome = new Outcome(route, status < 400 ? "none" : Integer.toString(status));
    counts.computeIfAbsent(outcome, _ -> new LongAdder()).increment();
    durations.computeIfAbsent(route, _ -> new DurationHistogram()).record(nanos);
  }

  @Override
  public void collect(MetricSink sink) {
    counts.forEach(
        (key, count) ->
            sink.value(
                Metric.REQUESTS_TOTAL, count.doubleValue(), Listener.NAME, key.route, key.error));
    durations.forEach(
        (route, histogram) ->
            sink.histogram(Metric.REQUEST_DURATION_SECONDS, histogram, Listener.NAME, route));
  }
}
