package io.floe.model.metadata;

/// Bounds of the metadata. Constants and not settings: every node must decide alike.
public final class MetadataLimits {
  /// Characters of a topic name, as Kafka has it (it has to fit a file name there).
  public static final int TOPIC_NAME_LENGTH_MAX = 249;

  /// One create must stay a small entry of the metadata log: about 100 bytes a partition.
  public static final int TOPIC_PARTITIONS_MAX = 10_000;

  public static final int CLUSTER_PARTITIONS_MAX = 200_000;
  public static final int NODES_MAX = 1_000;

  /// More copies than this are refused: each is written on every append.
  public static final int REPLICATION_FACTOR_MAX = 15;

  /// Items of one seal command.
  public static final int SEAL_ITEMS_MAX = 1_000;

  /// Segments that nodes seal, and open the next ones for, by one entry: with the most copies it is
  /// still small enough for the log.
  public static final int SEALS_PER_ENTRY = 300;

  /// Items of one trim.
  public static final int TRIM_ITEMS_MAX = 1_000;

  /// Largest producer table that the metadata keeps: some 300 producers. A larger one stays with
  /// the segment that has it.
  public static final int TABLE_BYTES_MAX = 32 << 10;

  /// Producer tables of one trim, together: with the items it must fit one entry of the log.
  public static final int TRIM_TABLE_BYTES_MAX = 64 << 10;

  /// Items of one command about uploads, evictions or damaged objects.
  public static final int TIERING_ITEMS_MAX = 500;

  public static final int RESTORE_POINTS_MAX = 1_000;

  public static final int PRODUCER_ID_BLOCK_MAX = 100_000;

  /// Characters of one topic setting's value.
  public static final int CONFIG_VALUE_LENGTH_MAX = 1_024;

  /// Groups that have configs of their own, and how many each.
  public static final int CONFIGURED_GROUPS_MAX = 10_000;

  public static final int GROUP_CONFIGS_MAX = 100;

  /// Characters of a group's id, or of the name of one of its configs.
  public static final int GROUP_TEXT_LENGTH_MAX = 1_024;

  /// Characters of an operator's reason.
  public static final int REASON_LENGTH_MAX = 1_024;

  /// Forced seals, and runs of segments that were given up, that one partition can have.
  public static final int FORCED_GAPS_MAX = 1_000;

  /// Smallest jump of a forced seal: more offsets than an open segment can hold beyond any end that
  /// a copy knows (a segment file has at most 2 GiB).
  public static final long FORCED_JUMP_MIN = 1L << 32;

  /// Largest base of a segment after a forced seal: leaves the rest of the offsets to records.
  public static final long FORCED_BASE_MAX = 1L << 62;

  public static final int CLUSTER_ID_LENGTH_MAX = 64;

  /// UTF-8 bytes of a user name, of an ACL's resource name and of a quota's client id.
  public static final int SECURITY_NAME_BYTES_MAX = 255;

  /// Kafka's tools use salts of at most 26 bytes, and librdkafka of 64.
  public static final int SALT_BYTES_MAX = 128;

  /// With the longest names, all users, ACLs and quotas take 42 MB before compression. A snapshot
  /// may have 72 MiB.
  public static final int USERS_MAX = 10_000;

  public static final int ACLS_MAX = 50_000;
  public static final int QUOTA_ENTITIES_MAX = 10_000;

  /// ACLs that one command adds. With the longest names they still fit one entry of the log.
  public static final int ACLS_PER_CHANGE_MAX = 200;

  private MetadataLimits() {}
}
