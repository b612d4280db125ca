package io.floe.api.admin;

import io.floe.model.TopicId;
import java.util.Map;
import java.util.UUID;

/// A topic to create.
///
/// @param id identifies this topic, even if its name is later deleted and used again
/// @param replicationFactor is lowered while the cluster has fewer nodes
/// @param isFactorExplicit whether the user chose the replication factor. Such a topic is refused
///   if the factor would be lowered below `min.insync.replicas`. A default factor never is, so that
///   applications that set only `min.insync.replicas` run on one node
/// @param configs by Kafka's names
public record TopicSpec(
    TopicId id,
    String name,
    int partitions,
    int replicationFactor,
    boolean isFactorExplicit,
    Map<String, String> configs) {
  public TopicSpec {
    configs = Map.copyOf(configs);
  }

  /// A topic with a new id, whose replication factor is a default.
  public static TopicSpec of(
      String name, int partitions, int replicationFactor, Map<String, String> configs) {
    // A random UUID has its version bits set, so it is never one of Kafka's reserved ids.
    return new TopicSpec(
        new TopicId(UUID.randomUUID()), name, partitions, replicationFactor, false, configs);
  }

  /// The same topic with a replication factor that the user chose.
  public TopicSpec withExplicitFactor(int factor) {
    return new TopicSpec(id, name, partitions, factor, true, configs);
  }
}
