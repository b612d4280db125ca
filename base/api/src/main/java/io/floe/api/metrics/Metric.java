package io.floe.api.metrics;

import java.util.List;
import java.util.Locale;

/// The metrics of a node. Their names and labels are an interface that later releases keep.
///
/// No label may name a partition, segment, client, user or address.
public enum Metric {
  // Listeners
  REQUESTS_TOTAL(Type.COUNTER, "Requests that were answered.", "listener", "api", "error"),
  REQUEST_DURATION_SECONDS(
      Type.HISTOGRAM, "Time from reading a request to its response.", "listener", "api"),
  CONNECTIONS(Type.GAUGE, "Open client connections.", "listener"),
  CONNECTIONS_REJECTED_TOTAL(
      Type.COUNTER, "Client connections that were refused.", "listener", "reason"),
  BUFFER_USED_BYTES(Type.GAUGE, "Memory in use in a bounded pool.", "pool"),
  BUFFER_LIMIT_BYTES(Type.GAUGE, "Size of a bounded pool.", "pool"),

  // Topics
  TOPIC_IN_BYTES_TOTAL(
      Type.COUNTER, "Bytes of the batches that this node appended as leader.", "topic"),
  TOPIC_IN_RECORDS_TOTAL(Type.COUNTER, "Records that this node appended as leader.", "topic"),
  TOPIC_OUT_BYTES_TOTAL(
      Type.COUNTER, "Bytes of the batches that this node delivered to clients.", "topic"),
  TOPIC_SIZE_BYTES(Type.GAUGE, "Size of this node's replicas.", "topic"),
  APPEND_DURATION_SECONDS(Type.HISTOGRAM, "Time from accepting a batch to acknowledging it."),
  APPENDS_REFUSED_TOTAL(Type.COUNTER, "Batches that the leader refused.", "reason"),

  // Compaction
  TOPIC_COMPACTION_DIRTY_RATIO(
      Type.GAUGE, "Highest dirty ratio of the partitions that this node leads.", "topic"),
  TOPIC_COMPACTION_DIRTY_BYTES(
      Type.GAUGE, "Bytes that await compaction in the partitions that this node leads.", "topic"),
  TOPIC_COMPACTION_LAST_PASS_TIMESTAMP_SECONDS(
      Type.GAUGE, "When the latest pass finished, in seconds since the epoch.", "topic"),
  TOPIC_COMPACTION_LAST_PASS_DURATION_SECONDS(
      Type.GAUGE, "Longest of the last passes of the partitions that this node leads.", "topic"),
  COMPACTION_PARTITIONS(Type.GAUGE, "Partitions that this node has yet to compact.", "state"),
  COMPACTION_PASSES_TOTAL(Type.COUNTER, "Compaction passes that ended on this node.", "result"),
  COMPACTION_READ_BYTES_TOTAL(Type.COUNTER, "Bytes of the segments that passes read."),
  COMPACTION_WRITTEN_BYTES_TOTAL(Type.COUNTER, "Bytes of the segments that passes wrote."),
  COMPACTION_RECLAIMED_BYTES_TOTAL(Type.COUNTER, "Bytes by which passes shrank one replica."),

  // Tiered storage
  TIERING_STORE_UP(Type.GAUGE, "1 if this node's last check of the object store passed, else 0."),
  TIERING_REQUESTS_TOTAL(
      Type.COUNTER,
      "Calls to the object store, without retries and further pages.",
      "operation",
      "result"),
  TIERING_UPLOADED_BYTES_TOTAL(Type.COUNTER, "Bytes that this node put into the object store."),
  TIERING_DOWNLOADED_BYTES_TOTAL(Type.COUNTER, "Bytes that this node read from the object store."),
  TIERING_BACKLOG_SEGMENTS(Type.GAUGE, "Sealed segments that this node has yet to upload."),
  TIERING_UPLOAD_STALL_SECONDS(
      Type.GAUGE, "The longest time for which a running upload has made no progress."),
  TIERING_EVICTED_SEGMENTS_TOTAL(Type.COUNTER, "Segments whose eviction this node proposed."),
  TIERING_SWEPT_OBJECTS_TOTAL(Type.COUNTER, "Objects that this node's sweeps deleted."),
  TIERING_CACHE_BYTES(Type.GAUGE, "Memory in use for reads from the object store."),
  TRANSIT_BYTES_TOTAL(
      Type.COUNTER,
      "Bytes that topics with floe.transit=store replicated from this node to other racks.",
      "route",
      "cause"),
  TRANSIT_PUT_SECONDS(Type.HISTOGRAM, "The time to upload a parcel."),
  TRANSIT_GET_SECONDS(Type.HISTOGRAM, "The time to download a block of a parcel."),
  TRANSIT_STORE_IN_USE(
      Type.GAUGE, "1 while this node replicates through the object store, else 0."),
  TRANSIT_BUFFER_BYTES(Type.GAUGE, "Memory in use for parcels and their blocks."),
  RESTORE_POINT_TIMESTAMP_SECONDS(
      Type.GAUGE, "The time of the newest restore point, in seconds since the epoch."),
  RESTORE_POINT_BEHIND_PARTITIONS(
      Type.GAUGE, "Partitions whose recent records or offsets the newest restore point lacks."),

  // Transactions in partitions
  PARTITION_OPEN_TRANSACTIONS(
      Type.GAUGE, "Open transactions, summed over the partitions that this node leads."),
  PARTITION_TRANSACTION_AGE_SECONDS(
      Type.GAUGE, "Age of the oldest open transaction in the partitions that this node leads."),
  PARTITION_LAST_STABLE_OFFSET_LAG_RECORDS(
      Type.GAUGE, "Largest distance from a last stable offset to its high watermark."),
  PARTITION_ORPHAN_TRANSACTIONS_TOTAL(
      Type.COUNTER, "Transactions that were aborted because their coordinator did not know them."),

  // Transaction coordinators
  TRANSACTIONAL_IDS(Type.GAUGE, "Transactional ids that this node coordinates."),
  TRANSACTIONS_OPEN(Type.GAUGE, "Transactions that have begun and are not complete."),
  TRANSACTION_OLDEST_AGE_SECONDS(Type.GAUGE, "Age of the oldest open transaction."),
  TRANSACTION_MARKERS_PENDING(
      Type.GAUGE, "Markers of decided transactions that are not committed yet."),
  TRANSACTION_COMMITS_TOTAL(Type.COUNTER, "Transactions that this node decided to commit."),
  TRANSACTION_ABORTS_TOTAL(Type.COUNTER, "Transactions that this node decided to abort.", "reason"),
  TRANSACTION_LOAD_DURATION_SECONDS(
      Type.HISTOGRAM, "Time that a new transaction coordinator took to load its log."),

  // Consumer groups
  GROUP_LAG_RECORDS(
      Type.GAUGE,
      "Records between the committed offsets and the ends of the partitions.",
      "group",
      "topic"),
  GROUP_LAG_SECONDS(
      Type.GAUGE, "Age of the oldest record that the group has not committed.", "group", "topic"),
  GROUP_MEMBERS(Type.GAUGE, "Members of a consumer group.", "group"),
  GROUP_REBALANCES_TOTAL(Type.COUNTER, "Rebalances of the groups that this node coordinates."),
  OFFSET_COMMITS_TOTAL(
      Type.COUNTER, "Partition offsets that were committed through this coordinator."),

  // Share groups
  SHARE_SESSIONS(Type.GAUGE, "Open share sessions."),
  SHARE_RECORDS_TOTAL(
      Type.COUNTER,
      "Outcomes of a share group's records in the partitions that this node leads.",
      "group",
      "topic",
      "outcome"),
  SHARE_UNFINISHED_RECORDS(
      Type.GAUGE,
      "Unfinished records of a share group that this node tracks.",
      "group",
      "topic",
      "state"),
  SHARE_STALLED_PARTITIONS(
      Type.GAUGE,
      "Partitions in which waiting records have reached share.partition.max.record.locks.",
      "group",
      "topic"),

  // Mirrors
  MIRROR_LAG_RECORDS(
      Type.GAUGE, "Offsets of the source that the partitions led here lack.", "mirror"),
  MIRROR_LAG_SECONDS(
      Type.GAUGE, "Longest time since a partition led here had all that its source had.", "mirror"),
  MIRROR_RECORDS_TOTAL(Type.COUNTER, "Records that this node has copied.", "mirror"),
  MIRROR_BYTES_TOTAL(Type.COUNTER, "Bytes of the batches that this node has fetched.", "mirror"),
  MIRROR_BUFFER_BYTES(
      Type.GAUGE, "Memory for fetches in flight and batches that are not appended yet."),
  MIRROR_TOPICS(Type.GAUGE, "Topics of a mirror in each state.", "mirror", "state"),

  // Tables
  TABLE_STATE(Type.GAUGE, "1 for the current state of a table.", "table", "state"),
  TABLE_LAG_RECORDS(Type.GAUGE, "Committed offsets that are not in the table.", "table"),
  TABLE_LAG_SECONDS(Type.GAUGE, "Time since the table had all committed records.", "table"),
  TABLE_ROWS(Type.GAUGE, "Rows in the table's current snapshot.", "table"),
  TABLE_ERROR_ROWS(Type.GAUGE, "Error rows that any node has ever written to the table.", "table"),
  TABLE_INEXACT_ROWS(
      Type.GAUGE,
      "Rows ever written to the table with a value that does not fit its column.",
      "table"),
  TABLE_WARNINGS(Type.GAUGE, "Warnings that the table may differ from its source.", "table"),
  TABLE_FILES(Type.GAUGE, "Data and delete files of the table's current snapshot.", "table"),
  TABLE_SIZE_BYTES(Type.GAUGE, "Size of the files of the table's current snapshot.", "table"),

  // Schedules
  SCHEDULE_PENDING_RECORDS(
      Type.GAUGE,
      "Scheduled records that are not delivered yet, as far as they fit in memory.",
      "topic"),
  SCHEDULE_NEXT_DUE_SECONDS(Type.GAUGE, "Time until the earliest pending record is due.", "topic"),
  SCHEDULE_LATE_SECONDS(Type.GAUGE, "Time for which a pending record has been due.", "topic"),
  SCHEDULE_HELD_BYTES(
      Type.GAUGE, "Estimated size of the log that pending records keep from retention.", "topic"),
  SCHEDULE_UNSCANNED_RECORDS(
      Type.GAUGE, "Offsets that the scan for pending records has yet to pass.", "topic"),
  SCHEDULE_DELIVERED_RECORDS_TOTAL(Type.COUNTER, "Scheduled records that were delivered.", "topic"),

  KEY_INDEX_LAG_RECORDS(
      Type.GAUGE, "Committed offsets that this node's key indexes have yet to reach.", "topic"),
  KEY_INDEX_BYTES(Type.GAUGE, "Size of this node's key indexes on disk.", "topic"),
  KEY_INDEX_RUNS(Type.GAUGE, "Files of this node's key indexes.", "topic"),
  VERSION_CONFLICTS_TOTAL(
      Type.COUNTER, "Batches that were refused because a key was at another version.", "topic"),

  // Store
  STORE_QUEUE_DURATION_SECONDS(
      Type.HISTOGRAM,
      "Time for which the oldest append of a group commit waited for it to begin. It is about one write and sync; more means that the node lacks CPU time or that its journal is full."),
  STORE_WRITE_DURATION_SECONDS(Type.HISTOGRAM, "Duration of the write of a group commit."),
  STORE_SYNC_DURATION_SECONDS(Type.HISTOGRAM, "Duration of the sync of a group commit."),
  STORE_WRITTEN_BYTES_TOTAL(Type.COUNTER, "Bytes that the store wrote to disk."),
  STORE_INFLIGHT_BYTES(Type.GAUGE, "Bytes that the store has accepted and not yet made durable."),
  DISK_FREE_BYTES(Type.GAUGE, "Space that the store can still use on its file systems."),
  DISK_SIZE_BYTES(Type.GAUGE, "Size of the store's file systems."),
  STORE_DIR_FREE_BYTES(Type.GAUGE, "Free space on the file system of a directory.", "dir"),
  STORE_DIR_SIZE_BYTES(Type.GAUGE, "Size of the file system of a directory.", "dir"),
  STORE_DIR_REPLICAS(Type.GAUGE, "Segment replicas in a directory.", "dir"),
  STORE_DIR_CORDONED(Type.GAUGE, "1 if a directory gets no new segments.", "dir"),
  STORE_DIR_SYNC_DURATION_SECONDS(
      Type.HISTOGRAM, "Duration of the sync of a group commit in a directory.", "dir"),

  // Replication
  PARTITIONS_LED(Type.GAUGE, "Partitions that this node leads."),
  SEALS_TOTAL(Type.COUNTER, "Segments that this node sealed.", "cause"),
  SEAL_DURATION_SECONDS(Type.HISTOGRAM, "Time that this node took to seal a segment."),
  REPAIR_BYTES_TOTAL(Type.COUNTER, "Bytes that this node copied to repair its replicas."),
  SCRUB_DAMAGED_TOTAL(Type.COUNTER, "Damaged replicas that verification found on this node."),

  // Transport
  CRASH_SIGNALS_TOTAL(Type.COUNTER, "Times that a peer closed its connection and refused another."),
  PEER_CONNECTED(Type.GAUGE, "1 if there is a replication session with the peer, else 0.", "peer"),
  PEER_RTT_SECONDS(Type.GAUGE, "Latest round-trip time to the peer.", "peer"),
  CLOCK_OFFSET_SECONDS(
      Type.GAUGE, "How far this node's clock is ahead of the cluster's time; negative if behind."),
  PEER_SENT_BYTES_TOTAL(Type.COUNTER, "Bytes of the messages sent to the peer.", "peer", "lane"),
  PEER_CONGESTION_WINDOW_BYTES(
      Type.GAUGE, "Bytes that may be in the network on the way to the peer.", "peer"),
  PEER_CONGESTION_WAIT_SECONDS_TOTAL(
      Type.COUNTER, "Time for which data to the peer waited for the congestion window.", "peer"),
  CROSS_RACK_SENT_BYTES_TOTAL(
      Type.COUNTER, "Bytes sent to nodes and Kafka consumers in other racks.", "traffic"),
  TRANSPORT_RETRANSMITS_TOTAL(Type.COUNTER, "Retransmissions after packet loss."),
  TRANSPORT_SENT_DATAGRAMS_TOTAL(Type.COUNTER, "Datagrams with messages that were sent."),
  TRANSPORT_SEND_CALLS_TOTAL(Type.COUNTER, "System calls that sent those datagrams."),
  TRANSPORT_UDP_OFFLOAD(
      Type.GAUGE, "1 if the kernel handles many datagrams per system call, else 0.", "direction"),
  TRANSPORT_SHARED_MEMORY_BYTES(Type.GAUGE, "Shared memory of the replication buffers."),

  // Metadata
  METADATA_IS_LEADER(Type.GAUGE, "1 if this node leads the metadata quorum, else 0."),
  METADATA_TERM(Type.GAUGE, "Term of the metadata quorum."),
  METADATA_APPLIED_INDEX(Type.GAUGE, "Index of the last metadata entry that this node applied."),
  METADATA_COMMIT_DURATION_SECONDS(
      Type.HISTOGRAM, "Time from proposing a metadata change to its result."),
  FEATURE_LEVEL(Type.GAUGE, "Feature level of the cluster."),

  // Security
  AUTHENTICATION_FAILURES_TOTAL(Type.COUNTER, "Failed logins and TLS handshakes.", "listener"),
  AUTHORIZATION_DENIALS_TOTAL(
      Type.COUNTER, "Checks that ACLs denied, or would deny in the mode log.", "listener"),
  QUOTA_THROTTLE_SECONDS_TOTAL(Type.COUNTER, "Time for which clients were over their quotas."),
  AUDIT_DROPPED_TOTAL(Type.COUNTER, "Events that are missing from the audit log."),
  CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS(
      Type.GAUGE, "When a certificate in use expires, in seconds since the epoch.", "name"),

  // Health
  DOCTOR_FINDINGS(Type.GAUGE, "Findings in this node's view of the cluster.", "kind", "severity"),
  DOCTOR_PARTITIONS(Type.GAUGE, "Partitions that findings affect.", "kind"),

  // Node
  BUILD_INFO(Type.GAUGE, "Always 1; the labels describe the node.", "version", "io");

  /// The `topic` under which a node reports the counts of all topics that were deleted, so that its
  /// totals never fall. It is not exposed as a series.
  public static final String DELETED_TOPICS = "";

  /// How the values of a metric behave.
  public enum Type {
    COUNTER,
    GAUGE,
    HISTOGRAM
  }

  private final Type type;
  private final String help;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<String> labels;

  Metric(Type type, String help, String... labels) {
    this.type = type;
    this.help = help;
    this.labels = List.of(labels);
  }

  /// The name in Prometheus, such as `floe_connections`.
  public String exposedName() {
    return "floe_" + name().toLowerCase(Locale.ROOT);
  }

  public Type type() {
    return type;
  }

  public String help() {
    return help;
  }

  /// The names of its labels.
  public List<String> labels() {
    return labels;
  }
}
