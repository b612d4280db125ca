package io.floe.http.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.metrics.Metric;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The samples of one or more nodes, parsed from the text format of Prometheus. The parameter
/// `labels` holds the names and values that a sample must have, in turn.
public record Scrape(List<Sample> all) {
  private static final Pattern LINE = Pattern.compile("(\\w+)(?:\\{(.*)})? (\\S+)");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]++|\\\\.)*+)\"");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

  public record Sample(String name, Map<String, String> labels, double value) {}

  public static Scrape of(Client node) {
    Client.Reply reply = node.get("/metrics");
    assertThat(reply.status()).as(reply.text()).isEqualTo(200);
    return parse(reply.text());
  }

  /// The samples of all running nodes.
  public static Scrape of(TestCluster cluster) {
    return new Scrape(
        cluster.running().stream().flatMap(id -> of(cluster.client(id)).all().stream()).toList());
  }

  public static Scrape parse(String text) {
    return new Scrape(
        text.lines().filter(line -> !line.startsWith("#")).map(Scrape::sample).toList());
  }

  private static Sample sample(String line) {
    Matcher parts = LINE.matcher(line);
    assertThat(parts.matches()).as(line).isTrue();
    Map<String, String> labels = new HashMap<>();
    if (parts.group(2) != null) {
      LABEL
          .matcher(parts.group(2))
          .results()
          .forEach(label -> labels.put(label.group(1), unescape(label.group(2))));
    }
    return new Sample(
        parts.group(1), labels, Double.parseDouble(parts.group(3).replace("Inf", "Infinity")));
  }

  private static String unescape(String value) {
    return ESCAPE
        .matcher(value)
        .replaceAll(
            each -> Matcher.quoteReplacement(each.group(1).equals("n") ? "\n" : each.group(1)));
  }

  public List<Sample> samples(String name, String... labels) {
    Map<String, String> wanted = new HashMap<>();
    for (int i = 0; i < labels.length; i += 2) {
      wanted.put(labels[i], labels[i + 1]);
    }
    return all.stream()
        .filter(each -> each.name().equals(name))
        .filter(each -> each.labels().entrySet().containsAll(wanted.entrySet()))
        .toList();
  }

  /// The series of a counter or gauge, or the counts of a histogram.
  public List<Sample> samples(Metric metric, String... labels) {
    String suffix = metric.type() == Metric.Type.HISTOGRAM ? "_count" : "";
    return samples(metric.exposedName() + suffix, labels);
  }

  public static boolean needsObjectStore(Metric metric) {
    return metric.name().matches("(TIERING|TRANSIT|RESTORE_POINT)_.*");
  }

  public static boolean needsMirror(Metric metric) {
    return metric.labels().contains("mirror");
  }

  public static boolean needsTable(Metric metric) {
    return metric.labels().contains("table");
  }

  public boolean has(Metric metric, String... labels) {
    return !samples(metric, labels).isEmpty();
  }

  /// The sum of the matching series; 0 if there is none.
  public double sum(Metric metric, String... labels) {
    return samples(metric, labels).stream().mapToDouble(Sample::value).sum();
  }

  /// The number of durations in the matching series of a histogram.
  public long count(Metric histogram, String... labels) {
    assertThat(histogram.type()).isEqualTo(Metric.Type.HISTOGRAM);
    return (long) sum(histogram, labels);
  }
}
