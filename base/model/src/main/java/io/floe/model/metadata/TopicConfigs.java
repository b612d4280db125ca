package io.floe.model.metadata;

import static io.floe.model.metadata.FeatureLevel.INITIAL;
import static io.floe.model.metadata.FeatureLevel.SHARE_GROUPS;
import static io.floe.model.metadata.FeatureLevel.TOPIC_SETTINGS;

import io.floe.model.metadata.TopicConfig.ValueType;
import java.util.List;

/// The topic settings that Floe acts on. [IgnoredTopicConfigs] has Kafka's others, and
/// [TopicConfigRules] says what a cluster accepts at its feature level.
///
/// Every node judges a metadata command itself, so a change to a name, a type or the allowed values
/// needs a new feature level.
public final class TopicConfigs {
  /// The value of [#COMPRESSION_TYPE] with which batches are stored as they were sent.
  public static final String PRODUCER = "producer";

  /// The value of [#FLOE_DURABILITY] with which the sync follows the ack.
  public static final String WRITTEN = "written";

  /// The value of [#FLOE_TRANSIT] with which records cross between racks through the object store.
  public static final String THROUGH_STORE = "store";

  /// The value of [#FLOE_WRITER_ROTATION] with which each roll of a full segment changes the
  /// writer.
  public static final String AT_EACH_ROLL = "roll";

  /// The value of [#MESSAGE_TIMESTAMP_TYPE] with which the writer sets the timestamps.
  public static final String LOG_APPEND_TIME = "LogAppendTime";

  /// The value of a local retention limit with which the topic's total limit applies.
  public static final long SAME_AS_RETENTION = -2;

  /// A larger [#MAX_MESSAGE_BYTES] counts as this.
  public static final int BATCH_BYTES_MAX = 16 << 20;

  /// A smaller [#SEGMENT_MS] counts as this, because each roll is an entry in the metadata log.
  public static final long SEGMENT_AGE_MILLIS_MIN = 1_000;

  public static final TopicConfig CLEANUP_POLICY =
      TopicConfig.word(
          "cleanup.policy",
          INITIAL,
          ValueType.LIST,
          "delete",
          List.of("delete", "compact"),
          "What happens to old records: delete removes whole segments by retention.ms and"
              + " retention.bytes, compact keeps the latest record of each key, and compact,delete"
              + " does both. Compaction needs feature level 5.");
  public static final TopicConfig COMPRESSION_GZIP_LEVEL =
      TopicConfig.number(
          "compression.gzip.level",
          TOPIC_SETTINGS,
          ValueType.INT,
          -1,
          -1,
          9,
          "The level for batches that the node compresses with gzip: 1 to 9, or -1 for gzip's"
              + " default.");
  public static final TopicConfig COMPRESSION_LZ4_LEVEL =
      TopicConfig.number(
          "compression.lz4.level",
          TOPIC_SETTINGS,
          ValueType.INT,
          9,
          1,
          17,
          "The level for batches that the node compresses with lz4. As in Kafka, 9 selects the fast"
              + " compressor and every other level selects LZ4 HC.");
  public static final TopicConfig COMPRESSION_TYPE =
      TopicConfig.word(
          "compression.type",
          INITIAL,
          ValueType.STRING,
          PRODUCER,
          List.of(PRODUCER, "uncompressed", "gzip", "snappy", "lz4", "zstd"),
          "The codec of stored batches. The node recompresses a batch that arrives with another"
              + " codec. With producer, batches are stored as they were sent.");
  public static final TopicConfig COMPRESSION_ZSTD_LEVEL =
      TopicConfig.number(
          "compression.zstd.level",
          TOPIC_SETTINGS,
          ValueType.INT,
          3,
          -131_072,
          22,
          "The level for batches that the node compresses with zstd.");
  public static final TopicConfig DELETE_RETENTION_MS =
      TopicConfig.number(
          "delete.retention.ms",
          INITIAL,
          ValueType.LONG,
          86_400_000,
          0,
          Long.MAX_VALUE,
          "Milliseconds that a compacted topic keeps a tombstone after compaction first reached it."
              + " A consumer that takes longer to read the topic may miss a deletion.");
  public static final TopicConfig FLOE_DURABILITY =
      TopicConfig.word(
          "floe.durability",
          INITIAL,
          ValueType.STRING,
          "synced",
          List.of("synced", WRITTEN),
          "What the ack quorum has done with a record before its ack: synced it to disk, or only"
              + " written it, with the sync within a second. With written, acknowledged records are"
              + " lost when so many machines as make an ack quorum lose power at once. Counts from"
              + " the next segment on.");
  public static final TopicConfig FLOE_SEGMENT_RECORDS =
      TopicConfig.number(
          "floe.segment.records",
          INITIAL,
          ValueType.LONG,
          Long.MAX_VALUE,
          1,
          Long.MAX_VALUE,
          "Records after which the open segment is sealed and the next one opened. A batch is never"
              + " cut: the segment may end with more.");
  public static final TopicConfig FLOE_TRANSIT =
      TopicConfig.word(
          "floe.transit",
          FeatureLevel.RELEASE_0_5,
          ValueType.STRING,
          "direct",
          List.of("direct", THROUGH_STORE),
          "How records reach replicas in other racks: directly, or through the object store at"
              + " floe.tiering.url, which avoids the price of traffic between zones and adds some"
              + " hundred milliseconds to each write. Needs feature level 12.");

  public static final TopicConfig FLOE_WRITER_ROTATION =
      TopicConfig.word(
          "floe.writer.rotation",
          INITIAL,
          ValueType.STRING,
          "none",
          List.of("none", AT_EACH_ROLL),
          "Who writes the segment after a full one: the same node, or with roll the next live node"
              + " in the order of ids. Each change makes clients refresh their metadata.");
  public static final TopicConfig MAX_COMPACTION_LAG_MS =
      TopicConfig.number(
          "max.compaction.lag.ms",
          INITIAL,
          ValueType.LONG,
          Long.MAX_VALUE,
          1,
          Long.MAX_VALUE,
          "Milliseconds after which a record of a compacted topic is due for compaction, whatever"
              + " the dirty ratio. The open segment is sealed for it if necessary.");
  public static final TopicConfig MAX_DECOMPRESSED_MESSAGE_BYTES =
      TopicConfig.number(
          "max.decompressed.message.bytes",
          TOPIC_SETTINGS,
          ValueType.INT,
          Integer.MAX_VALUE - 8,
          1,
          Integer.MAX_VALUE - 8,
          "The largest record, in bytes after decompression, that a compressed batch may hold. A"
              + " whole batch never decompresses to more than 64 MiB.");
  public static final TopicConfig MAX_MESSAGE_BYTES =
      TopicConfig.number(
          "max.message.bytes",
          INITIAL,
          ValueType.INT,
          1_048_588,
          0,
          Integer.MAX_VALUE,
          "The largest batch in bytes, both as it was sent and after recompression. A value above"
              + " 16 MiB counts as 16 MiB.");
  public static final TopicConfig MESSAGE_TIMESTAMP_AFTER_MAX_MS =
      timestampLimit(
          "message.timestamp.after.max.ms",
          TOPIC_SETTINGS,
          "Milliseconds by which a record's timestamp may be ahead of the node's clock. Unlike"
              + " Kafka 4, Floe has no limit by default.");
  public static final TopicConfig MESSAGE_TIMESTAMP_BEFORE_MAX_MS =
      timestampLimit(
          "message.timestamp.before.max.ms",
          TOPIC_SETTINGS,
          "Milliseconds by which a record's timestamp may be behind the node's clock.");
  public static final TopicConfig MESSAGE_TIMESTAMP_DIFFERENCE_MAX_MS =
      timestampLimit(
          "message.timestamp.difference.max.ms",
          TOPIC_SETTINGS,
          "Milliseconds by which a record's timestamp may differ from the node's clock, as in Kafka"
              + " 3. It applies where message.timestamp.before.max.ms or"
              + " message.timestamp.after.max.ms is at its default.");
  public static final TopicConfig MESSAGE_TIMESTAMP_TYPE =
      TopicConfig.word(
          "message.timestamp.type",
          INITIAL,
          ValueType.STRING,
          "CreateTime",
          List.of("CreateTime", LOG_APPEND_TIME),
          "Whether records keep their producer's timestamps, or get the time at which the writer"
              + " appends them.");
  public static final TopicConfig MIN_CLEANABLE_DIRTY_RATIO =
      new TopicConfig(
          "min.cleanable.dirty.ratio",
          INITIAL,
          ValueType.DOUBLE,
          "0.5",
          0,
          1,
          List.of(),
          "The share of a partition's sealed bytes that must be new since the last compaction for"
              + " the next one to start. A lower value saves space and costs more I/O.");
  public static final TopicConfig MIN_COMPACTION_LAG_MS =
      TopicConfig.number(
          "min.compaction.lag.ms",
          INITIAL,
          ValueType.LONG,
          0,
          0,
          Long.MAX_VALUE,
          "Milliseconds for which compaction leaves a record alone. A segment is compacted only"
              + " when its newest record is older.");
  public static final TopicConfig MIN_INSYNC_REPLICAS =
      TopicConfig.number(
          "min.insync.replicas",
          INITIAL,
          ValueType.INT,
          1,
          1,
          Integer.MAX_VALUE,
          "Replicas that must have synced a record before its ack. The ack quorum is a majority of"
              + " the replicas anyway, for every acks setting; a larger value raises it from the next"
              + " segment on, a smaller one changes nothing. A value above the replication factor"
              + " counts as the replication factor.");
  public static final TopicConfig RETENTION_BYTES =
      TopicConfig.number(
          "retention.bytes",
          INITIAL,
          ValueType.LONG,
          -1,
          Long.MIN_VALUE,
          Long.MAX_VALUE,
          "Bytes that each partition keeps; a negative value means no limit. Whole segments go, the"
              + " oldest first, as long as what is left is as much; not the one that is written.");
  public static final TopicConfig RETENTION_MS =
      TopicConfig.number(
          "retention.ms",
          INITIAL,
          ValueType.LONG,
          604_800_000,
          -1,
          Long.MAX_VALUE,
          "Milliseconds that records are kept, by their timestamps; -1 for ever. A segment goes"
              + " when its newest record is older.");
  public static final TopicConfig SEGMENT_BYTES =
      TopicConfig.number(
          "segment.bytes",
          INITIAL,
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
          INITIAL,
          ValueType.LONG,
          604_800_000,
          1,
          Long.MAX_VALUE,
          "Milliseconds after which an open segment that holds records is sealed and the next one"
              + " opened. A value below 1000 counts as 1000.");

  public static final TopicConfig LOCAL_RETENTION_BYTES =
      TopicConfig.number(
          "local.retention.bytes",
          TOPIC_SETTINGS,
          ValueType.LONG,
          SAME_AS_RETENTION,
          SAME_AS_RETENTION,
          Long.MAX_VALUE,
          "Bytes that each partition of a tiered topic keeps on the nodes' disks; -1 for no limit, and -2 for retention.bytes. A segment is evicted only after a restore point lists its object.");

  public static final TopicConfig LOCAL_RETENTION_MS =
      TopicConfig.number(
          "local.retention.ms",
          TOPIC_SETTINGS,
          ValueType.LONG,
          SAME_AS_RETENTION,
          SAME_AS_RETENTION,
          Long.MAX_VALUE,
          "Milliseconds that a tiered topic keeps records on the nodes' disks; -1 for no limit, and -2 for retention.ms. The newest sealed segment stays.");

  public static final TopicConfig REMOTE_LOG_COPY_DISABLE =
      TopicConfig.flag(
          "remote.log.copy.disable",
          TOPIC_SETTINGS,
          false,
          "Stops the uploads of a tiered topic. What is in the object store stays readable.");

  public static final TopicConfig REMOTE_LOG_DELETE_ON_DISABLE =
      TopicConfig.flag(
          "remote.log.delete.on.disable",
          TOPIC_SETTINGS,
          false,
          "Allows remote.storage.enable to be set back to false, which deletes the evicted records.");

  public static final TopicConfig REMOTE_STORAGE_ENABLE =
      TopicConfig.flag(
          "remote.storage.enable",
          TOPIC_SETTINGS,
          false,
          "Uploads sealed segments to the object store at floe.tiering.url, and includes the records in restore points. Needs feature level 7.");

  // Only the default describes Floe; the rules refuse the other value.
  public static final TopicConfig UNCLEAN_LEADER_ELECTION_ENABLE =
      TopicConfig.flag(
          "unclean.leader.election.enable",
          INITIAL,
          false,
          "Only false: Floe never gives up acknowledged records by itself.");

  public static final TopicConfig DEAD_LETTER_ENABLE =
      TopicConfig.flag(
          "errors.deadletterqueue.group.enable",
          SHARE_GROUPS,
          false,
          "Lets share groups write their dead letters to this topic. Needs feature level 8.");

  static final List<TopicConfig> ALL =
      List.of(
          CLEANUP_POLICY,
          COMPRESSION_GZIP_LEVEL,
          COMPRESSION_LZ4_LEVEL,
          COMPRESSION_TYPE,
          COMPRESSION_ZSTD_LEVEL,
          DEAD_LETTER_ENABLE,
          DELETE_RETENTION_MS,
          FLOE_DURABILITY,
          FLOE_SEGMENT_RECORDS,
          FLOE_TRANSIT,
          FLOE_WRITER_ROTATION,
          ReplicationThrottle.FOLLOWER.replicas(),
          ReplicationThrottle.LEADER.replicas(),
          MAX_COMPACTION_LAG_MS,
          MAX_DECOMPRESSED_MESSAGE_BYTES,
          MAX_MESSAGE_BYTES,
          MESSAGE_TIMESTAMP_AFTER_MAX_MS,
          MESSAGE_TIMESTAMP_BEFORE_MAX_MS,
          MESSAGE_TIMESTAMP_DIFFERENCE_MAX_MS,
          MESSAGE_TIMESTAMP_TYPE,
          MIN_CLEANABLE_DIRTY_RATIO,
          MIN_COMPACTION_LAG_MS,
          MIN_INSYNC_REPLICAS,
          LOCAL_RETENTION_BYTES,
          LOCAL_RETENTION_MS,
          REMOTE_LOG_COPY_DISABLE,
          REMOTE_LOG_DELETE_ON_DISABLE,
          REMOTE_STORAGE_ENABLE,
          RETENTION_BYTES,
          RETENTION_MS,
          SEGMENT_BYTES,
          SEGMENT_MS,
          UNCLEAN_LEADER_ELECTION_ENABLE);

  private TopicConfigs() {}

  /// A value of [#RETENTION_MS] or [#RETENTION_BYTES] as a number that grows with what is kept.
  public static long retentionLimit(String value) {
    long limit = Long.parseLong(value);
    return limit < 0 ? Long.MAX_VALUE : limit;
  }

  private static TopicConfig timestampLimit(String name, FeatureLevel level, String describe) {
    return TopicConfig.number(
        name,
        level,
        ValueType.LONG,
        Long.MAX_VALUE,
        0,
        Long.MAX_VALUE,
        describe + " Not checked with LogAppendTime.");
  }
}
