package io.floe.adminclient;

import io.floe.api.admin.PreferredReplicas;
import io.floe.model.metadata.ConfigLayer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A topic as its node shows it.
///
/// @param partitions by index
/// @param configs only what was set for this topic, by name
/// @param retentionDefaults `retention.ms` and `retention.bytes` where they were not set: records
///   go by them, too
/// @param replicationFactor as configured; -1 if the node does not report it
/// @param damagedSegments where acknowledged records cannot be read, in words
/// @param quorumShortfall null unless the ack quorum of a partition is below `min.insync.replicas`
/// @param whyNotCompacted null unless `cleanup.policy` has `compact` and that has no effect
/// @param inherited the settings that have a default of the cluster, not the built-in one, by name
public record TopicDescription(
    UUID id,
    String name,
    List<PartitionDescription> partitions,
    SortedMap<String, String> configs,
    SortedMap<String, String> retentionDefaults,
    int replicationFactor,
    List<String> damagedSegments,
    @Nullable QuorumShortfall quorumShortfall,
    @Nullable String whyNotCompacted,
    List<ConfigLayer> inherited) {
  public TopicDescription {
    partitions = List.copyOf(partitions);
    damagedSegments = List.copyOf(damagedSegments);
    inherited = List.copyOf(inherited);
  }

  /// The settings that do not have their built-in default.
  public SortedMap<String, String> configured() {
    SortedMap<String, String> all = new TreeMap<>(configs);
    inherited.forEach(layer -> all.put(layer.name(), layer.value()));
    return all;
  }

  /// Records are acknowledged by fewer replicas than the topic's setting asks for.
  ///
  /// @param ackQuorum the smallest that is in force in any partition
  public record QuorumShortfall(int ackQuorum, int minInsyncReplicas) {}

  /// One partition.
  ///
  /// @param leader node that writes it, or -1 when none does now
  /// @param epoch leader epoch of the last writer that wrote a record, -1 when unknown
  /// @param earliest first offset that is kept, -1 when no writer tells it
  /// @param latest offset that the next record gets, as readers see it (the high watermark); -1
  ///   when no writer tells it
  /// @param preferred null if the partition is placed automatically
  public record PartitionDescription(
      int index,
      int leader,
      int epoch,
      List<Integer> replicas,
      List<Integer> isr,
      long earliest,
      long latest,
      @Nullable PreferredReplicas preferred) {
    public PartitionDescription {
      replicas = List.copyOf(replicas);
      isr = List.copyOf(isr);
    }
  }
}
