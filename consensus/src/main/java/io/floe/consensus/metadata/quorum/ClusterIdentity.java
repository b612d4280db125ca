package io.floe.consensus.metadata.quorum;

import org.jspecify.annotations.Nullable;

/// The cluster that a node's data directory belongs to. A change is durable when its method
/// returns; each happens once per directory.
///
/// Thread-safety: one thread at a time. Errors: unchecked, if the directory cannot be written.
public interface ClusterIdentity {
  /// The cluster id, or null if the node has not found a cluster yet.
  @Nullable String clusterId();

  /// Whether this node has written to its metadata log. If so, an empty log has been wiped.
  boolean isJoined();

  /// Records that the node is about to start its log in this cluster.
  void joining(String clusterId);

  /// Records that the log has been started.
  void joined();

  /// Notes that the cluster still has this id: one of its nodes has answered, or this node has
  /// caught up. It is not stored, and may be repeated.
  default void confirmed() {}

  /// The commit index at which this node first saw itself as a member, or 0.
  long memberAt();

  void memberAt(long commitIndex);
}
