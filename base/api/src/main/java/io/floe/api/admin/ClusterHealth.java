package io.floe.api.admin;

import io.floe.model.NodeId;
import java.util.List;

/// What is wrong with a cluster, and which nodes may be stopped.
///
/// @param findings worst first
/// @param safeToStop nodes that can be stopped now, one at a time
public record ClusterHealth(List<Finding> findings, List<NodeId> safeToStop) {
  public ClusterHealth {
    findings = List.copyOf(findings);
    safeToStop = List.copyOf(safeToStop);
  }

  /// Whether there is no error and no warning.
  public boolean isHealthy() {
    return findings.stream().allMatch(finding -> finding.severity() == Severity.INFO);
  }

  /// How serious a finding is.
  public enum Severity {
    /// Records cannot be written or read, or may be lost.
    ERROR,
    /// One more failure may cause an error.
    WARN,
    INFO
  }

  /// One condition, with advice for the operator.
  ///
  /// @param kind a stable name for programs, such as `NODE_DOWN`. It is not an enum, because a
  ///   client must be able to show the findings of a newer node
  /// @param partitionCount how many partitions are affected
  /// @param partitions the first of them; a remote client may get only some
  public record Finding(
      Severity severity,
      String kind,
      List<NodeId> nodes,
      int partitionCount,
      List<PartitionName> partitions,
      String what,
      String advice) {
    /// The kind that reports a replication factor above the number of nodes.
    public static final String FACTOR_LOWERED = "FACTOR_LOWERED";

    /// The kind that reports ports without security beyond loopback.
    public static final String UNPROTECTED = "UNPROTECTED";

    /// The kind that reports requests that a node has refused because of a limit.
    public static final String LIMIT_REACHED = "LIMIT_REACHED";

    public Finding {
      nodes = List.copyOf(nodes);
      partitions = List.copyOf(partitions);
    }
  }
}
