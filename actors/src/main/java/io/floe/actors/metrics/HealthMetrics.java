package io.floe.actors.metrics;

import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.PartitionName;
import io.floe.api.jobs.StopSignal;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.consensus.health.Finding;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/// The number of findings of each kind, as of the last [#refresh]. A kind without findings is
/// reported as zero.
///
/// Thread-safety: any thread.
public final class HealthMetrics implements MetricSource {
  private final Supplier<CompletionStage<ClusterHealth>> health;
  private final StopSignal stopSignal = new StopSignal();

  /// Empty while the health is unknown, which must not look like health.
  private volatile List<Count> counts = List.of();

  private record Kind(String name, String severity) {}

  private record Count(Kind kind, int findings, int partitions) {}

  public HealthMetrics(Supplier<CompletionStage<ClusterHealth>> health) {
    this.health = health;
  }

  /// Examines the cluster. Blocks.
  public void refresh() throws ExecutionException {
    CompletionStage<ClusterHealth> examined = health.get();
    try {
      counts = count(stopSignal.await(examined));
    } catch (CompletionException e) {
      counts = List.of();
      // Checked, because a node that cannot be examined is no bug of the job.
      throw new ExecutionException(e.getCause());
    }
  }

  /// Ends the wait of [#refresh]. The examination asks actors, which never reply after their end.
  public void stop() {
    stopSignal.stop(new IllegalStateException("the node is stopping"));
  }

  private static List<Count> count(ClusterHealth health) {
    Map<Kind, Integer> findings = new HashMap<>();
    Map<Kind, Set<PartitionName>> partitions = new HashMap<>();
    for (Finding.Kind kind : Finding.Kind.values()) {
      findings.put(new Kind(kind.name(), kind.severity().name()), 0);
    }
    for (ClusterHealth.Finding finding : health.findings()) {
      Kind kind = new Kind(finding.kind(), finding.severity().name());
      findings.merge(kind, 1, Integer::sum);
      partitions.computeIfAbsent(kind, _ -> new HashSet<>()).addAll(finding.partitions());
    }
    return findings.entrySet().stream()
        .map(
            each ->
                new Count(
                    each.getKey(),
                    each.getValue(),
                    partitions.getOrDefault(each.getKey(), Set.of()).size()))
        .toList();
  }

  @Override
  public void collect(MetricSink sink) {
    for (Count count : counts) {
      Kind kind = count.kind();
      sink.value(Metric.DOCTOR_FINDINGS, count.findings(), kind.name(), kind.severity());
      sink.value(Metric.DOCTOR_PARTITIONS, count.partitions(), kind.name());
    }
  }
}
