package io.floe.api.metrics;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// The metric sources of one node. They end with the node.
///
/// Thread-safety: any thread.
public final class Metrics implements MetricSource {
  private final List<MetricSource> sources = new CopyOnWriteArrayList<>();

  public void register(MetricSource source) {
    sources.add(source);
  }

  @Override
  public void collect(MetricSink sink) {
    sources.forEach(source -> source.collect(sink));
  }
}
