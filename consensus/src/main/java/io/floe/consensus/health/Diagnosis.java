package io.floe.consensus.health;

import io.floe.model.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// What [Doctor] found.
///
/// @param findings worst first
/// @param safeToStop live nodes each of which can be stopped now, one at a time, without any
///   partition refusing writes or reads for lack of replicas
public record Diagnosis(List<Finding> findings, SortedSet<NodeId> safeToStop) {
  public Diagnosis {
    findings = List.copyOf(findings);
    safeToStop = Collections.unmodifiableSortedSet(new TreeSet<>(safeToStop));
  }

  /// Nothing worse than good to know.
  public boolean isHealthy() {
    return findings.stream().allMatch(finding -> finding.severity() == Finding.Severity.INFO);
  }
}
