package io.floe.model.metadata;

import io.floe.model.metadata.TopicConfig.ValueType;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// Every setting that a topic can have, in name order. Whatever is not here is refused: a setting
/// that is silently ignored is a promise that is not kept.
public final class TopicConfigs {
  private static final String NO_COMPACTION =
      " Kept; has no effect yet, as nothing compacts a log yet.";
  private static final String OWN_SYNCS =
      " Accepted with any value and without effect: when records are synced is what floe.durability"
          + " says.";

  public static final TopicConfig CLEANUP_POLICY =
      TopicConfig.word(
          "cleanup.policy",
          ValueType.LIST,
          "delete",
          List.of("delete", "compact"),
          "What happens to old records: delete whole segments, or keep the last record of each key."
              + " compact is kept and not done yet: with compact alone, records stay for ever.");
  public static final TopicConfig COMPRESSION_TYPE =
      TopicConfig.word(
          "compression.type",
          ValueType.STRING,
          "producer",
          List.of("producer"),
          "Batches stay compressed as the producer sent them.");
  public static final TopicConfig DELETE_RETENTION_MS =
      TopicConfig.number(
          "delete.retention.ms",
          ValueType.LONG,
          86_400_000,
          0,
          Long.MAX_VALUE,
          "Milliseconds that a delete marker outlives compaction." + NO_COMPACTION);

  /// The value of [#FLOE_DURABILITY] with which the sync follows the ack.
  public static final String WRITTEN = "written";

  public static final TopicConfig FLOE_DURABILITY =
      TopicConfig.word(
          "floe.durability",
          ValueType.STRING,
          "synced",
          List.of("synced", WRITTEN),
          "What the ack quorum has done with a record before its ack: synced it to disk, or only"
              + " written it, with the sync within a second. With written, acknowledged records are"
              + " lost when so many machines as make an ack quorum lose power at once. Counts from"
              + " the next segment on.");

  /// The value of [#FLOE_WRITER_ROTATION] with which each roll of a full segment changes the
  /// writer.
  public static final String AT_EACH_ROLL = "roll";

  public static final TopicConfig FLOE_SEGMENT_RECORDS =
      TopicConfig.number(
          "floe.segment.records",
          ValueType.LONG,
          Long.MAX_VALUE,
          1,
          Long.MAX_VALUE,
          "Records after which the open segment is sealed and the next one opened. A batch is never"
              + " cut: the segment may end with more.");
  public static final TopicConfig FLOE_WRITER_ROTATION =
      TopicConfig.word(
          "floe.writer.rotation",
          ValueType.STRING,
          "none",
          List.of("none", AT_EACH_ROLL),
          "Who writes the segment after a full one: the same node, or with roll the next live node"
              + " in the order of ids. Each change makes clients refresh their metadata.");
  public static final TopicConfig FLUSH_MESSAGES =
      TopicConfig.number(
          "flush.messages",
          ValueType.LONG,
          Long.MAX_VALUE,
          1,
          Long.MAX_VALUE,
          "Records between two syncs." + OWN_SYNCS);
  public static final TopicConfig FLUSH_MS =
      TopicConfig.number(
          "flush.ms",
          ValueType.LONG,
          Long.MAX_VALUE,
          0,
          Long.MAX_VALUE,
          "Milliseconds between two syncs." + OWN_SYNCS);
  public static final TopicConfig MAX_COMPACTION_LAG_MS =
      TopicConfig.number(
          "max.compaction.lag.ms",
          ValueType.LONG,
          Long.MAX_VALUE,
          1,
          Long.MAX_VALUE,
          "Milliseconds after which a record must be considered for compaction." + NO_COMPACTION);
  public static final TopicConfig MAX_MESSAGE_BYTES =
      TopicConfig.number(
          "max.message.bytes",
          ValueType.INT,
          1_048_588,
          1_024,
          16 << 20,
          "Largest batch, in bytes as it was sent, that is accepted.");
  public static final TopicConfig MESSAGE_TIMESTAMP_TYPE =
      TopicConfig.word(
          "message.timestamp.type",
          ValueType.STRING,
          "CreateTime",
          List.of("CreateTime"),
          "Records keep the timestamps that their producer gave them.");
  public static final TopicConfig MIN_CLEANABLE_DIRTY_RATIO =
      new TopicConfig(
          "min.cleanable.dirty.ratio",
          ValueType.DOUBLE,
          "0.5",
          0,
          1,
          List.of(),
          "Share of a log that must be dirty before it is compacted." + NO_COMPACTION);
  public static final TopicConfig MIN_COMPACTION_LAG_MS =
      TopicConfig.number(
          "min.compaction.lag.ms",
          ValueType.LONG,
          0,
          0,
          Long.MAX_VALUE,
          "Milliseconds in which a record is not compacted." + NO_COMPACTION);
  public static final TopicConfig MIN_INSYNC_REPLICAS =
      TopicConfig.number(
          "min.insync.replicas",
          ValueType.INT,
          1,
          1,
          MetadataLimits.REPLICATION_FACTOR_MAX,
          "Replicas that must have synced a record before its ack. The ack quorum is a majority of"
              + " the replicas anyway, for every acks setting; a larger value raises it from the next"
              + " segment on, a smaller one changes nothing. At most the replication factor.");
  public static final TopicConfig RETENTION_BYTES =
      TopicConfig.number(
          "retention.bytes",
          ValueType.LONG,
          -1,
          -1,
          Long.MAX_VALUE,
          "Bytes that each partition keeps; -1 for no bound. Whole segments go, the oldest first,"
              + " as long as what is left is as much; not the one that is written.");
  public static final TopicConfig RETENTION_MS =
      TopicConfig.number(
          "retention.ms",
          ValueType.LONG,
          604_800_000,
          -1,
          Long.MAX_VALUE,
          "Milliseconds that records are kept, by their timestamps; -1 for ever. A segment goes"
              + " when its newest record is older.");
  public static final TopicConfig SEGMENT_BYTES =
      TopicConfig.number(
          "segment.bytes",
          ValueType.INT,
          128 << 20,
          1 << 10,
          Integer.MAX_VALUE,
          "Bytes after which the open segment is sealed and the next one opened. Kafka's default is"
              + " 1 GiB; a start of Floe reads what was not sealed, so smaller segments start"
              + " faster.");
  public static final TopicConfig SEGMENT_MS =
      TopicConfig.number(
          "segment.ms",
          ValueType.LONG,
          604_800_000,
          1_000,
          Long.MAX_VALUE,
          "Milliseconds after which an open segment that holds records is sealed and the next one"
              + " opened.");
  public static final TopicConfig UNCLEAN_LEADER_ELECTION_ENABLE =
      TopicConfig.word(
          "unclean.leader.election.enable",
          ValueType.BOOLEAN,
          "false",
          List.of("false"),
          "Acknowledged records are never given up for availability.");

  /// What Kafka 4.3 has besides: refused, by name.
  private static final List<String> KAFKA_ONLY =
      List.of(
          "compression.gzip.level",
          "compression.lz4.level",
          "compression.zstd.level",
          "file.delete.delay.ms",
          "follower.replication.throttled.replicas",
          "index.interval.bytes",
          "leader.replication.throttled.replicas",
          "local.retention.bytes",
          "local.retention.ms",
          "message.timestamp.after.max.ms",
          "message.timestamp.before.max.ms",
          "preallocate",
          "remote.log.copy.disable",
          "remote.log.delete.on.disable",
          "remote.storage.enable",
          "segment.index.bytes",
          "segment.jitter.ms");

  private static final List<TopicConfig> ALL =
      List.of(
          CLEANUP_POLICY,
          COMPRESSION_TYPE,
          DELETE_RETENTION_MS,
          FLOE_DURABILITY,
          FLOE_SEGMENT_RECORDS,
          FLOE_WRITER_ROTATION,
          FLUSH_MESSAGES,
          FLUSH_MS,
          MAX_COMPACTION_LAG_MS,
          MAX_MESSAGE_BYTES,
          MESSAGE_TIMESTAMP_TYPE,
          MIN_CLEANABLE_DIRTY_RATIO,
          MIN_COMPACTION_LAG_MS,
          MIN_INSYNC_REPLICAS,
          RETENTION_BYTES,
          RETENTION_MS,
          SEGMENT_BYTES,
          SEGMENT_MS,
          UNCLEAN_LEADER_ELECTION_ENABLE);

  private static final TreePMap<String, TopicConfig> BY_NAME = byName();

  private TopicConfigs() {}

  /// Every setting, in name order.
  public static List<TopicConfig> all() {
    return ALL;
  }

  /// The setting, or null when there is none of this name.
  public static @Nullable TopicConfig named(String name) {
    return BY_NAME.get(name);
  }

  /// Whether Kafka has the setting and Floe has not, so that it is never set here.
  public static boolean isOnlyKafkas(String name) {
    return KAFKA_ONLY.contains(name);
  }

  /// Says what is wrong with a setting, or null when it may be set.
  public static @Nullable String problem(String name, String value) {
    TopicConfig config = named(name);
    return config == null
        ? "topic config "
            + printable(name)
            + (isOnlyKafkas(name) ? " is one of Kafka's that is not supported here" : " is unknown")
        : config.problem(value);
  }

  private static String printable(String name) {
    return name.length() <= 100 ? name : name.substring(0, 100) + "…";
  }

  private static TreePMap<String, TopicConfig> byName() {
    TreePMap<String, TopicConfig> byName = TreePMap.empty();
    for (TopicConfig config : ALL) {
      byName = byName.plus(config.name(), config);
    }
    return byName;
  }
}
