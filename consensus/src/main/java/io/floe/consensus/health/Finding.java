package io.floe.consensus.health;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import java.util.List;

/// One thing that an operator should know, with what is safe to do about it.
///
/// @param kind what it is; its name is stable, for programs
/// @param nodes concerned, in id order
/// @param partitions concerned, in order; all of them, a text shows the first few
/// @param what one sentence
/// @param advice what to do, and what not to
public record Finding(
    Kind kind, List<NodeId> nodes, List<PartitionId> partitions, String what, String advice) {
  public Finding {
    nodes = List.copyOf(nodes);
    partitions = List.copyOf(partitions);
  }

  public Severity severity() {
    return kind.severity;
  }

  /// How bad.
  public enum Severity {
    /// Records cannot be written or read, or may be lost. A human must act, unless it says
    /// otherwise.
    ERROR,
    /// One more failure may do so; most often it heals by itself.
    WARN,
    /// Good to know.
    INFO
  }

  /// What is found.
  public enum Kind {
    /// Too few voters are left for the metadata to change.
    QUORUM_LOST(Severity.ERROR),
    /// Acknowledged records may be lost: no replica of a sealed segment is left.
    DATA_LOST(Severity.ERROR),
    /// A range of a sealed segment can be read on no replica.
    DATA_DAMAGED(Severity.ERROR),
    /// No live replica of some records: reads of them wait.
    NOT_READABLE(Severity.ERROR),
    /// Writes are refused, and will be until nodes come back.
    NOT_WRITABLE(Severity.ERROR),
    /// A node's disk takes no more records.
    DISK_FULL(Severity.ERROR),
    /// Records are taken and not acknowledged: too few replicas keep up with their writer.
    WRITER_IN_TROUBLE(Severity.ERROR),
    /// Enough voters seem to be up, but none of them leads.
    NO_METADATA_LEADER(Severity.WARN),
    /// Writes are refused, and a seal is under way or about to be.
    FAILING_OVER(Severity.WARN),
    /// A registered node is stopped, unreachable or cut off.
    NODE_DOWN(Severity.WARN),
    /// Live nodes cannot work with each other.
    LINK_BROKEN(Severity.WARN),
    /// Nodes would refuse each other's data keys.
    KEYS_DIFFER(Severity.WARN),
    /// Running nodes advertise the same address, and one of them has no other.
    ADDRESS_SHARED(Severity.WARN),
    /// A node that is reachable does not report its status.
    NODE_SILENT(Severity.WARN),
    /// Segments have fewer replicas than the replication factor.
    UNDER_REPLICATED(Severity.WARN),
    /// A segment's object is missing or corrupt, and its replicas are not evicted yet.
    OBJECT_DAMAGED(Severity.WARN),
    /// Records are acknowledged by fewer replicas than the topic's `min.insync.replicas`.
    QUORUM_BELOW_MIN_INSYNC(Severity.WARN),
    /// A replica of an open segment lags behind its writer.
    LAGGING(Severity.WARN),
    /// All replicas are in one rack although there are several.
    ONE_RACK(Severity.WARN),
    /// One of three or more racks has half of the voters. A rolling upgrade waits for a healthy
    /// cluster, and only upgraded nodes spread the voters, so this is no warning.
    VOTERS_IN_ONE_RACK(Severity.INFO),
    /// Running nodes advertise the same address on a listener that clients may not use.
    LISTENER_SHARED(Severity.INFO),
    /// Only some nodes advertise a loopback address to clients.
    ADDRESS_LOOPBACK(Severity.INFO),
    /// Nodes differ in a setting that must agree.
    SETTINGS_DIFFER(Severity.INFO),
    /// A node's configuration has other topic defaults than those in force.
    TOPIC_DEFAULTS_DIFFER(Severity.INFO),
    /// An operator accepted a loss, which left a gap in the offsets. Nothing can be done about it
    /// any more, so it is reported without making the cluster unhealthy.
    FORCED_GAP(Severity.INFO),

    /// The replication factor is above the number of nodes.
    FACTOR_LOWERED(Severity.INFO),
    /// A node is being emptied.
    DRAINING(Severity.INFO),
    /// A node is empty and can be removed.
    DRAINED(Severity.INFO),
    /// Leaders or replicas are uneven.
    UNBALANCED(Severity.INFO);

    private final Severity severity;

    Kind(Severity severity) {
      this.severity = severity;
    }

    public Severity severity() {
      return severity;
    }
  }
}
