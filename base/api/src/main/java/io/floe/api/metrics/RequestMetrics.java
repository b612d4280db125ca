package io.floe.api.metrics;

import io.floe.model.metrics.DurationHistogram;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// The number and duration of one listener's requests. Label values must come from a fixed set,
/// never from a client.
///
/// Thread-safety: any thread. [#record] allocates only for the first request of its kind.
public final class RequestMetrics implements MetricSource {
  /// The label `error` of a request that succeeded.
  public static final String NO_ERROR = "none";

  /// The label `api` of a request that cannot be parsed.
  public static final String UNKNOWN_API = "unknown";

  private final String listener;
  private final Map<String, Api> apis = new ConcurrentHashMap<>();

  private static final class Api {
    final DurationHistogram durations = new DurationHistogram();
    final Map<String, LongAdder> counts =
        new ConcurrentHashMap<>(Map.of(NO_ERROR, new LongAdder()));
  }

  /// @param mainApis are reported as zero before their first request
  public RequestMetrics(String listener, String... mainApis) {
    this.listener = listener;
    for (String api : mainApis) {
      apis.put(api, new Api());
    }
  }

  /// Counts a request that has just been answered.
  ///
  /// @param receivedNanos the value of [System#nanoTime()] when it was read
  public void record(String api, String error, long receivedNanos) {
    // computeIfAbsent may lock even if the key is present.
    Api known = apis.get(api);
    if (known == null) {
      known = apis.computeIfAbsent(api, name -> new Api());
    }
    LongAdder count = known.counts.get(error);
    if (count == null) {
      count = known.counts.computeIfAbsent(error, name -> new LongAdder());
    }
    known.durations.record(System.nanoTime() - receivedNanos);
    count.increment();
  }

  @Override
  public void collect(MetricSink sink) {
    apis.forEach(
        (name, api) -> {
          api.counts.forEach(
              (error, count) ->
                  sink.value(Metric.REQUESTS_TOTAL, count.doubleValue(), listener, name, error));
          sink.histogram(Metric.REQUEST_DURATION_SECONDS, api.durations, listener, name);
        });
  }
}
