package io.floe.model.metadata;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The formats and rules that every node of a cluster has agreed to use. A cluster's level only
/// rises. Below a level, no node writes that level's formats or applies its rules, so a release
/// that lacks the level can still be a member.
///
/// Source: `docs/internals/feature-levels.md`.
public enum FeatureLevel {
  /// Release 0.1.0.
  INITIAL(1),

  TOPIC_SETTINGS(
      2,
      "The metadata log and its snapshots use format version 7.",
      "Nodes advertise their named Kafka listeners (floe.gateway.listeners).",
      "Topics accept the settings of Kafka 3 and 4, among them LogAppendTime, timestamp limits and"
          + " every compression.type.",
      "Replicas can be assigned by hand, and a reassignment sets the preferred nodes of a partition.",
      "min.insync.replicas may exceed a topic's replication factor, and is capped at it."),

  SECURITY(
      3,
      "The metadata log and its snapshots use format version 8.",
      "The cluster stores users, ACLs and quotas."),

  TRANSACTIONS(
      4, "Producers can use transactions, whose state is kept in the topic __transaction_state."),

  COMPACTION(
      5,
      "The metadata log and its snapshots use format version 9.",
      "Topics whose cleanup.policy has compact are compacted, which removes records.",
      "A topic's max.compaction.lag.ms may not be below its min.compaction.lag.ms.",
      "A lost replica of a segment is replaced before a healthy one is moved.",
      "Small appends are synced in the store's journal, and reach their segment files later."),

  CLUSTER_SETTINGS(
      6,
      "The metadata log and its snapshots use format version 10.",
      "The cluster stores broker settings and topic defaults. The floe.topic-defaults of the nodes'"
          + " configuration take effect, also on existing topics.",
      "A damaged replica no longer blocks a partition that has no spare node.",
      "Small replication messages to the same node are sent together.",
      "The store's journal is a write-ahead log, and store.meta has format version 2.",
      "Replication can be throttled, and a quota can limit request time."),

  TIERING(
      7,
      "The metadata log and its snapshots use format version 11.",
      "Topics accept remote.storage.enable=true, and nodes with floe.tiering.url write restore points."),

  SHARE_GROUPS(
      8,
      "Consumers can form share groups, whose state is kept in the topic __share_group_state.",
      "Topics accept the settings of Kafka 4.4, among them errors.deadletterqueue.group.enable."),
  SCHEMAS(
      9,
      "The metadata log and its snapshots use format version 12.",
      "The schema registry accepts schemas."),
  MIRRORS(
      10,
      "The metadata log and its snapshots use format version 13.",
      "Mirrors can copy the topics of another cluster."),

  /// Every format and rule that release 0.4.0 adds.
  RELEASE_0_4(
      11,
      "The metadata log and its snapshots use format version 14.",
      "A node does not start on an older copy of its data directory.",
      "Restore points hold the progress of share groups, and whether the cluster is secured.",
      "Share groups read across an offset gap while earlier records are unfinished.",
      "A dead letter may exceed its topic's size limits if its record would have fitted.",
      "The topics of share groups cannot be changed to floe.durability=written.",
      "The schema registry stores validateNewSchemas and imported GUIDs. Protobuf schemas that count"
          + " nested messages differently get different ids.",
      "Mirrors copy the start offsets of share groups, jump over wide offset gaps, and follow a"
          + " compacted source that has lost batches or epochs.",
      "Topics can have Iceberg tables (floe.table) and schema validation (floe.schema.validation)."),

  /// Every format and rule that release 0.5.0 adds.
  RELEASE_0_5(
      12,
      "Topics accept floe.transit=store, and replicate through the object store.",
      "Topics can schedule records (floe.schedule.target), and dead letters can be replayed.",
      "Topics can be read by key and can check versions (floe.keys).",
      "Internal partitions do not count when the leaders of other topics are balanced.");

  /// The highest level that this release supports.
  public static final FeatureLevel HIGHEST = RELEASE_0_5;

  private final int number;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<String> changes;

  FeatureLevel(int number, String... changes) {
    this.number = number;
    this.changes = List.of(changes);
  }

  /// Errors: `IllegalArgumentException` if this release does not support the level.
  public static FeatureLevel of(int number) {
    for (FeatureLevel level : values()) {
      if (level.number == number) {
        return level;
      }
    }
    throw new IllegalArgumentException(
        "feature level " + number + " is not " + INITIAL.number + " to " + HIGHEST.number);
  }

  /// The number that is stored, sent and shown.
  public int number() {
    return number;
  }

  public boolean isAtLeast(FeatureLevel other) {
    return number >= other.number;
  }

  /// What changes when a cluster reaches this level, in sentences for an operator.
  public List<String> changes() {
    return changes;
  }

  /// Why a cluster at this level refuses a request, or null if it has the level that is needed.
  ///
  /// @param what the subject of the message, such as `topic config preallocate`
  public @Nullable String problem(FeatureLevel needed, String what) {
    return isAtLeast(needed)
        ? null
        : what
            + " needs feature level "
            + needed.number
            + ", but the cluster is at level "
            + number
            + ": upgrade every node, then run 'floe cluster upgrade finalize'";
  }
}
