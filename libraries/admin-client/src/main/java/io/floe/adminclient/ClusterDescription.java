package io.floe.adminclient;

import java.util.List;

/// The nodes of a cluster and their roles in the metadata quorum.
///
/// @param leader node id, or -1 while none is known
/// @param nodes by id
public record ClusterDescription(
    String clusterId, int leader, long term, long commitIndex, List<ClusterNode> nodes) {
  public ClusterDescription {
    nodes = List.copyOf(nodes);
  }

  /// One node.
  ///
  /// @param kafka `host:port` of the listener that this client uses, or empty when it cannot be
  ///   reached
  /// @param lastIndex of its metadata log, or -1 when nobody knows
  /// @param listeners all its advertised Kafka listeners as `NAME://host:port`; none while it is
  ///   down
  public record ClusterNode(
      int id, boolean isVoter, String kafka, long lastIndex, List<String> listeners) {
    public ClusterNode {
      listeners = List.copyOf(listeners);
    }
  }
}
