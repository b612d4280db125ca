package io.floe.adminclient;

import java.util.List;

/// What is wrong with a cluster, and which nodes may be stopped.
///
/// @param findings worst first
/// @param safeToStop ids of nodes each of which can be stopped now, one at a time
public record ClusterHealth(List<HealthFinding> findings, List<Integer> safeToStop) {
  public ClusterHealth {
    findings = List.copyOf(findings);
    safeToStop = List.copyOf(safeToStop);
  }

  /// Nothing worse than good to know.
  public boolean isHealthy() {
    return findings.stream().allMatch(finding -> finding.severity().equals("INFO"));
  }

  /// One finding.
  ///
  /// @param severity ERROR, WARN or INFO
  /// @param kind stable name, for programs
  /// @param partitionCount how many partitions it concerns
  /// @param partitions `topic-index` of the first of them, at most 100
  public record HealthFinding(
      String severity,
      String kind,
      List<Integer> nodes,
      int partitionCount,
      List<String> partitions,
      String what,
      String advice) {
    public HealthFinding {
      nodes = List.copyOf(nodes);
      partitions = List.copyOf(partitions);
    }
  }
}
