package io.floe.model.metadata;

import io.floe.model.TopicId;
import io.floe.model.batch.Compression;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.PVector;
import org.pcollections.TreePMap;

/// A topic.
///
/// @param configs only what was set, by Kafka's names, in name order; defaults are not here
/// @param partitions by index, dense
/// @param version number of the last metadata entry that changed the topic or one of its settings
///   (segments do not count)
/// @param defaults the cluster's [topic defaults][BrokerSettings#topicDefaults], which
///   [MetadataState] keeps up to date; empty for an internal topic
public record TopicRecord(
    TopicId id,
    String name,
    int replicationFactor,
    PSortedMap<String, String> configs,
    PVector<PartitionRecord> partitions,
    long version,
    PSortedMap<String, String> defaults) {

  /// A topic with the built-in defaults.
  public TopicRecord(
      TopicId id,
      String name,
      int replicationFactor,
      PSortedMap<String, String> configs,
      PVector<PartitionRecord> partitions,
      long version) {
    this(id, name, replicationFactor, configs, partitions, version, TreePMap.empty());
  }

  /// The partition, or null when the index is not one of the topic's.
  public @Nullable PartitionRecord partition(int index) {
    return index >= 0 && index < partitions.size() ? partitions.get(index) : null;
  }

  /// See [TopicNames#isInternal].
  public boolean isInternal() {
    return TopicNames.isInternal(id, name);
  }

  public TopicRecord withPartitions(PVector<PartitionRecord> other) {
    return new TopicRecord(id, name, replicationFactor, configs, other, version, defaults);
  }

  /// The topic under other cluster defaults. An internal topic takes none: they could delete its
  /// records, or refuse them.
  @SuppressWarnings("ReferenceEquality") // All topics of a state share one map.
  public TopicRecord withDefaults(PSortedMap<String, String> other) {
    return other == defaults || isInternal()
        ? this
        : new TopicRecord(id, name, replicationFactor, configs, partitions, version, other);
  }

  /// Whether any setting has another value under these cluster defaults.
  public boolean isChangedBy(PSortedMap<String, String> otherDefaults) {
    TopicRecord other = withDefaults(otherDefaults);
    return Stream.concat(defaults.keySet().stream(), otherDefaults.keySet().stream())
        .map(TopicConfigRules.highest()::named)
        .anyMatch(config -> config != null && !config(config).equals(other.config(config)));
  }

  /// The value in force: the topic's own, else the cluster's default, else the built-in one.
  public String config(TopicConfig config) {
    String value = configured(config);
    return value != null ? value : config.defaultValue();
  }

  /// Like [#config], but null instead of the built-in default.
  public @Nullable String configured(TopicConfig config) {
    String own = configs.get(config.name());
    return own != null ? own : defaults.get(config.name());
  }

  /// The value of a setting that is a whole number.
  public long number(TopicConfig config) {
    return Long.parseLong(config(config));
  }

  /// Bytes of the largest batch that it takes.
  public int batchBytesMax() {
    return (int) Math.min(number(TopicConfigs.MAX_MESSAGE_BYTES), TopicConfigs.BATCH_BYTES_MAX);
  }

  /// The level at which a node compresses this topic's batches with a codec.
  public int compressionLevel(Compression compression) {
    return (int)
        switch (compression) {
          case GZIP -> number(TopicConfigs.COMPRESSION_GZIP_LEVEL);
          case LZ4 -> number(TopicConfigs.COMPRESSION_LZ4_LEVEL);
          case ZSTD -> number(TopicConfigs.COMPRESSION_ZSTD_LEVEL);
          case NONE, SNAPPY -> 0;
        };
  }

  /// Whether records may be deleted at all: its `cleanup.policy` has `delete`.
  public boolean allowsDeletion() {
    return List.of(config(TopicConfigs.CLEANUP_POLICY).split(",", -1)).contains("delete");
  }

  /// Whether its `cleanup.policy` has `compact`. Internal topics are bounded by checkpoints
  /// instead.
  public boolean isCompacted() {
    return !isInternal()
        && List.of(config(TopicConfigs.CLEANUP_POLICY).split(",", -1)).contains("compact");
  }

  /// Whether its segments may be in the object store.
  public boolean isTiered() {
    return Boolean.parseBoolean(config(TopicConfigs.REMOTE_STORAGE_ENABLE));
  }

  /// Whether its sealed segments are to be uploaded.
  public boolean isUploading() {
    return isTiered() && !Boolean.parseBoolean(config(TopicConfigs.REMOTE_LOG_COPY_DISABLE));
  }

  /// Whether its records reach replicas in other racks through the object store.
  public boolean hasStoreTransit() {
    return config(TopicConfigs.FLOE_TRANSIT).equals(TopicConfigs.THROUGH_STORE);
  }

  /// Whether a record is acknowledged when the ack quorum has written it, and synced later.
  public boolean isSyncedLater() {
    return config(TopicConfigs.FLOE_DURABILITY).equals(TopicConfigs.WRITTEN);
  }

  /// How many copies there are to be when this many nodes can take one: the replication factor,
  /// lowered to their number.
  ///
  /// @param takers [MetadataState#takerCount()]: registered nodes, whoever is down
  public int copies(int takers) {
    return Math.max(1, Math.min(replicationFactor, takers));
  }

  /// Whether a replica assignment of this size fits the topic. Clients see the lowered replication
  /// factor, so that size fits too.
  ///
  /// @param takers [MetadataState#takerCount()]
  public boolean isReplicaCount(int size, int takers) {
    return size >= copies(takers) && size <= replicationFactor;
  }

  /// How many copies must have synced a record before its ack, when this many nodes can take copies
  /// (Qa): a majority of the copies that there can be, or `min.insync.replicas` when that is more.
  ///
  /// @param takers [MetadataState#takerCount()]: registered nodes, whoever is down
  public int ackQuorum(int takers) {
    int copies = copies(takers);
    return Math.min(copies, Math.max(copies / 2 + 1, minInsyncReplicas()));
  }

  /// The value of `min.insync.replicas`, capped at the replication factor. The ack quorum is below
  /// it when there are too few nodes.
  public int minInsyncReplicas() {
    return (int) Math.min(number(TopicConfigs.MIN_INSYNC_REPLICAS), replicationFactor);
  }
}
