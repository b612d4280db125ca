package io.floe.simulation.cluster.scale;

import io.floe.consensus.metadata.replica.ReplicatedMetadata;
import java.util.SortedMap;

/// What a [ScaleSimulation] counted. The same seed gives the same report.
///
/// @param metadata the state machine after the topics were created
/// @param idle a period in which every partition has a writer and no client sends anything
/// @param observer the silent loss of a node that does not vote
/// @param restart from the start of that node until the cluster is settled
/// @param leader the crash of the metadata leader
/// @param ackedBatches all of them were found in their logs at the end
public record ScaleReport(
    ReplicatedMetadata.Frozen metadata,
    Phase idle,
    Failure observer,
    Phase restart,
    Failure leader,
    int ackedBatches) {

  /// A period of the run.
  ///
  /// @param nanos simulated time, in which computing takes none
  /// @param commits entries of the Raft log
  /// @param messages between the cores of different nodes, by kind
  public record Phase(long nanos, long commits, SortedMap<String, Long> messages) {
    public long messageCount() {
      return messages.values().stream().mapToLong(Long::longValue).sum();
    }
  }

  /// The loss of one node.
  ///
  /// @param partitions that the node led
  /// @param failover from the loss until each of those partitions has acknowledged a new batch
  /// @param repair from then until every sealed segment has three replicas again
  public record Failure(int partitions, Phase failover, Phase repair) {}
}
