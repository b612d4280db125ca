package io.floe.http.metrics;

import io.floe.actors.log.LogService;
import io.floe.http.rest.ApiResponse;
import org.jspecify.annotations.Nullable;

/// Answers scrapes. While there is no node, it reports only the JVM's metrics.
///
/// Thread-safety: any thread.
public final class MetricsEndpoint {
  private volatile @Nullable LimitedMetrics node;
  private @Nullable Exposition exposition;

  /// Reports this node from now on.
  public void attach(LogService started) {
    node = new LimitedMetrics(started.metrics(), started.log()::metadata);
  }

  /// The metrics in the format that the `Accept` header prefers; it may be empty.
  public ApiResponse scrape(String accept) {
    return exposition().scrape(accept);
  }

  /// The Prometheus client is loaded at the first scrape, so that it does not delay the start.
  private synchronized Exposition exposition() {
    if (exposition == null) {
      exposition = new Exposition(this::samples);
    }
    return exposition;
  }

  private Samples samples() {
    LimitedMetrics attached = node;
    return attached == null ? new Samples() : attached.collect();
  }
}
