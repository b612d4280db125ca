package io.floe.adminclient;

import java.util.Map;
import org.HdrHistogram.Histogram;

/// What a [LoadGenerator] measured, in a whole run or in one second of it.
///
/// @param records that were acknowledged or fetched
/// @param bytes of the values that were acknowledged, or of the batches that were fetched
/// @param latencyNanos of each request; at a fixed rate, counted from when it was due
/// @param errors how often each retriable error occurred, by its name in Kafka's protocol
public record LoadResult(
    double seconds, long records, long bytes, Histogram latencyNanos, Map<String, Long> errors) {
  public LoadResult {
    errors = Map.copyOf(errors);
  }

  public double recordsPerSecond() {
    return (double) records / seconds;
  }

  public double mibPerSecond() {
    return (double) bytes / (1 << 20) / seconds;
  }

  /// The latency of requests at a percentile from 0 to 100.
  public double latencyMillis(double percentile) {
    return (double) latencyNanos.getValueAtPercentile(percentile) / 1e6;
  }
}
