package io.floe.compatibility;

import io.floe.api.metrics.Metric;
import io.floe.consensus.health.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Metrics with their types and labels, alerts, and the kinds of findings, one fact a line.
final class MonitoringNames {
  private static final Pattern ALERT = Pattern.compile("- alert: (\\S+)");

  private MonitoringNames() {}

  static SortedSet<String> observe() throws IOException {
    SortedSet<String> facts = new TreeSet<>();
    for (Metric metric : Metric.values()) {
      facts.add("metric " + metric.exposedName() + " is a " + metric.type());
      for (String label : metric.labels()) {
        facts.add("metric " + metric.exposedName() + " has the label " + label);
      }
    }
    ALERT
        .matcher(Files.readString(Release.CHECKOUT.resolve("config/monitoring/alerts.yml")))
        .results()
        .forEach(alert -> facts.add("alert " + alert.group(1)));
    for (Finding.Kind kind : Finding.Kind.values()) {
      facts.add("finding " + kind);
    }
    return facts;
  }
}
