package io.floe.api.health;

import io.floe.api.admin.ClusterHealth.Finding;
import java.util.List;

/// A part of a node that knows of conditions that an operator should see.
@FunctionalInterface
public interface FindingSource {
  /// The current findings, from values that are in memory. It runs on a thread of the data plane,
  /// and must not wait for an actor, a disk or another node.
  ///
  /// A finding names no node: the health report merges equal findings of several nodes, and ends
  /// their text with "on nodes 1, 2". The findings of all sources travel in one urgent message, so
  /// a source bounds their number, and the partitions that each lists.
  List<Finding> findings();
}
