package io.floe.model.metadata;

/// A setting's value from one source. Of a list of layers, the first is in force.
///
/// @param name as this source spells it, such as `log.retention.hours`
/// @param value in the unit of that name
public record ConfigLayer(String name, String value, Source source) {

  /// In the order of precedence.
  public enum Source {
    /// Set on the topic.
    TOPIC,
    /// Set at run time for one node.
    NODE,
    /// Set at run time for the cluster.
    CLUSTER,
    /// From the configuration with which the nodes were started.
    FILE,
    BUILT_IN
  }
}
