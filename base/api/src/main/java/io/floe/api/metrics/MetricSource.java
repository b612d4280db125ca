package io.floe.api.metrics;

/// A part of a node that keeps metrics.
@FunctionalInterface
public interface MetricSource {
  /// Reports values that are in memory. It runs on any thread, and must not wait for an actor, a
  /// disk or another node.
  void collect(MetricSink sink);
}
