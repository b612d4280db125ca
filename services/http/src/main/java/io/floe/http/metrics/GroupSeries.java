package io.floe.http.metrics;

import io.floe.api.metrics.Metric;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/// Decides which groups, and which pairs of group and topic, have series of their own. The others
/// share an overflow series.
///
/// The pairs that lag most are shown: half of them are chosen by records and the rest by seconds,
/// because either can be large while the other is small. A series that is shown counts double, so
/// that similar lags do not replace each other at every scrape.
///
/// Thread-safety: none.
final class GroupSeries {
  private final int seriesMax;
  private Set<List<String>> pairs = Set.of();
  private Set<List<String>> groups = Set.of();

  GroupSeries(int seriesMax) {
    this.seriesMax = seriesMax;
  }

  /// Replaces the groups' series in `samples` by those to expose.
  void limit(Samples samples, Predicate<String> isTopic) {
    Map<List<String>, Double> records = samples.take(Metric.GROUP_LAG_RECORDS);
    Map<List<String>, Double> seconds = samples.take(Metric.GROUP_LAG_SECONDS);
    records.keySet().removeIf(pair -> !isTopic.test(pair.getLast()));
    seconds.keySet().removeIf(pair -> !isTopic.test(pair.getLast()));
    Set<List<String>> others = new HashSet<>(records.keySet());
    others.addAll(seconds.keySet());
    Set<List<String>> shown = largest(others, records, pairs, seriesMax / 2);
    others.removeAll(shown);
    shown.addAll(largest(others, seconds, pairs, seriesMax - shown.size()));
    pairs = shown;
    expose(records, pairs, Double::sum, samples.values(Metric.GROUP_LAG_RECORDS));
    expose(seconds, pairs, Math::max, samples.values(Metric.GROUP_LAG_SECONDS));

    Map<List<String>, Double> members = samples.take(Metric.GROUP_MEMBERS);
    groups = largest(members.keySet(), members, groups, seriesMax);
    expose(members, groups, Double::sum, samples.values(Metric.GROUP_MEMBERS));
  }

  private record Candidate(List<String> labels, double weight, boolean wasShown) {}

  private static Set<List<String>> largest(
      Collection<List<String>> all,
      Map<List<String>, Double> values,
      Set<List<String>> shown,
      int count) {
    if (all.size() <= count) {
      return new HashSet<>(all);
    }
    return new HashSet<>(
        all.stream()
            .map(
                labels -> {
                  boolean wasShown = shown.contains(labels);
                  double weight = values.getOrDefault(labels, 0.0) * (wasShown ? 2 : 1);
                  return new Candidate(labels, weight, wasShown);
                })
            .sorted(
                Comparator.comparingDouble(Candidate::weight)
                    .thenComparing(Candidate::wasShown)
                    .reversed())
            .limit(count)
            .map(Candidate::labels)
            .toList());
  }

  private static void expose(
      Map<List<String>, Double> reported,
      Set<List<String>> shown,
      BinaryOperator<Double> combine,
      Map<List<String>, Double> exposed) {
    reported.forEach(
        (labels, value) ->
            exposed.merge(
                labels.stream()
                    .map(shown.contains(labels) ? LabelValues::of : _ -> LabelValues.OVERFLOW)
                    .toList(),
                value,
                combine));
  }
}
