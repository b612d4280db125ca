package io.floe.consensus.recovery;

import io.floe.model.NodeId;
import io.floe.model.metadata.RecoveryReport;
import java.util.List;

/// How a cluster is recovered. Each survivor saves the replicas that the report quarantines, and
/// then replaces its metadata log by `metadata`. In the other order, its next start would delete
/// those replicas.
public record RecoveryPlan(RecoveryInput input, MetadataCopy metadata, RecoveryReport report) {
  public List<RecoveryReport.Quarantined> quarantinedOn(NodeId node) {
    return report.quarantined().stream().filter(each -> each.node().equals(node)).toList();
  }
}
