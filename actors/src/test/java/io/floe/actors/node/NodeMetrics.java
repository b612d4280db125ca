package io.floe.actors.node;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.model.metrics.DurationHistogram;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/// Reads the metrics of whole nodes.
final class NodeMetrics implements MetricSink {
  private final Metric wanted;
  private final List<String> wantedLabels;
  private double sum;

  private NodeMetrics(Metric wanted, List<String> wantedLabels) {
    this.wanted = wanted;
    this.wantedLabels = wantedLabels;
  }

  /// The sum of the series that have these label values; of a histogram, its count.
  static double sum(FloeNode node, Metric metric, String... labels) {
    return sum(List.of(node), metric, labels);
  }

  static double sum(Collection<FloeNode> nodes, Metric metric, String... labels) {
    NodeMetrics sink = new NodeMetrics(metric, List.of(labels));
    nodes.forEach(node -> node.log().metrics().collect(sink));
    return sink.sum;
  }

  @Override
  public void value(Metric metric, double value, String... labels) {
    if (metric == wanted && List.of(labels).containsAll(wantedLabels)) {
      sum += value;
    }
  }

  @Override
  public void histogram(Metric metric, DurationHistogram histogram, String... labels) {
    value(metric, (double) Arrays.stream(histogram.counts()).sum(), labels);
  }
}
