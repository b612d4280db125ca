package io.floe.api.peer;

import org.jspecify.annotations.Nullable;

/// An edge that talks to the same edge on other nodes by [PeerRpc].
///
/// The code is part of the wire format.
public enum PeerService {
  /// The Walrus text protocol.
  WALRUS(1, false),
  /// Consumer groups: questions to a group's coordinator.
  GROUPS(2, false),
  /// The data plane itself: whom a node hears.
  HEARD(3, true),
  /// The data plane itself: a node says that its disk is full.
  FULL(4, true),
  /// The partitions: which copies of what a node writes are behind, and whether its disk is full.
  STATUS(5, true),
  /// Requests of the HTTP API that only the other node can answer.
  HTTP(6, false),
  /// A group coordinator asks a leader for the offsets and timestamps of partitions.
  LOG_RANGES(7, false),
  /// Only for nodes of 0.2.0, in the format of [#NODE_FINDINGS]. They respond with their findings
  /// about security; newer nodes respond with all their findings.
  SECURITY_FINDINGS(8, true),
  /// Requests to transaction coordinators, and their markers.
  TRANSACTIONS(9, false),
  /// Only nodes of 0.2.0 respond with findings, about transactions. See [#SECURITY_FINDINGS].
  TRANSACTION_FINDINGS(10, true),
  /// Requests for compaction passes, their status, and the copies of rewritten segments.
  COMPACTION(11, false),
  /// Only nodes of 0.2.0 respond with findings, about compaction. See [#SECURITY_FINDINGS].
  COMPACTION_FINDINGS(12, true),
  /// All findings of a node's `Findings` registry. The request is empty, and the response is a
  /// health report in the text of `ReportCodec`.
  NODE_FINDINGS(20, true),
  /// A node says that it is stopping, and should get no partition. Both messages are empty.
  STOPPING(21, true),
  /// A node asks a segment's writer to roll it, because its replica must leave a disk.
  ROLL(22, true),

  /// The writer of a restore point asks leaders for their ends, for rolls and for group offsets.
  TIERING(23, false),
  /// A share partition's leader appends dead letters on the leader of their partition.
  DEAD_LETTERS(24, false),
  /// A group coordinator asks leaders about the unfinished records of a share group.
  SHARE_STATUS(25, false),
  /// A node asks for the progress of mirrored partitions, or reads one to verify it.
  MIRRORS(26, false),
  /// A node reads partitions for a table, or asks about the tables that another node writes.
  TABLES(27, false),
  /// A table's worker asks for a node's free disk space.
  TABLE_DISKS(28, true),

  /// A node asks for the time of day.
  CLOCK(29, true),
  /// The doctor asks a node about itself, or to examine the cluster.
  HEALTH(30, true),

  /// A node passes producers' batches to their leader, and collects the results.
  RELAY(31, false),

  /// A node appends a batch of its own transaction on the leader of the partition.
  OWN_APPENDS(32, false),

  /// A node with a cold key index searches and copies another node's.
  KEY_INDEXES(33, false);

  private final int code;
  private final boolean isUrgent;

  PeerService(int code, boolean isUrgent) {
    this.code = code;
    this.isUrgent = isUrgent;
  }

  public int code() {
    return code;
  }

  /// Whether its messages are small and must not wait behind batches: they tell what is wrong, and
  /// a node that is in trouble takes no batches.
  public boolean isUrgent() {
    return isUrgent;
  }

  /// The service of a code, or null when this program knows none.
  public static @Nullable PeerService of(int code) {
    for (PeerService service : values()) {
      if (service.code == code) {
        return service;
      }
    }
    return null;
  }
}
