package io.floe.api.admin;

import io.floe.model.NodeId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/// A topic to create.
///
/// @param id identifies this topic, even if its name is later deleted and used again
/// @param replicationFactor is lowered while the cluster has fewer nodes
/// @param isFactorExplicit whether the user chose the replication factor. Such a topic is refused
///   if the factor would be lowered below `min.insync.replicas`. A default factor never is, so that
///   applications that set only `min.insync.replicas` run on one node
/// @param configs by Kafka's names
/// @param assignment the preferred replicas of each partition, the leader first; empty for
///   automatic placement
public record TopicSpec(
    TopicId id,
    String name,
    int partitions,
    int replicationFactor,
    boolean isFactorExplicit,
    Map<String, String> configs,
    List<List<NodeId>> assignment) {
  public TopicSpec {
    configs = Map.copyOf(configs);
    assignment = assignment.stream().map(List::copyOf).toList();
  }

  /// A topic that the cluster places.
  public TopicSpec(
      TopicId id,
      String name,
      int partitions,
      int replicationFactor,
      boolean isFactorExplicit,
      Map<String, String> configs) {
    this(id, name, partitions, replicationFactor, isFactorExplicit, configs, List.of());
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
    return new TopicSpec(id, name, partitions, factor, true, configs, assignment);
  }

  /// The same topic with preferred replicas.
  public TopicSpec withAssignment(List<List<NodeId>> replicas) {
    return new TopicSpec(
        id, name, partitions, replicationFactor, isFactorExplicit, configs, replicas);
  }

  /// The settings that the topic would have in this cluster, as a record without partitions.
  public TopicRecord preview(MetadataState state) {
    return new TopicRecord(
            id,
            name,
            replicationFactor,
            TreePMap.from(new TreeMap<>(configs)),
            TreePVector.empty(),
            0)
        .withDefaults(state.topicDefaults());
  }
}
