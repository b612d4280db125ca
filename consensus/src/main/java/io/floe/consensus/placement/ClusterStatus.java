package io.floe.consensus.placement;

import io.floe.model.NodeId;
import io.floe.model.metadata.SegmentRecord;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What the nodes of a cluster said of themselves lately, as one of them heard it. It is for people
/// and for clients that ask; nothing is decided by it.
///
/// Thread-safety: immutable.
public final class ClusterStatus {
  /// Nobody has said anything.
  public static final ClusterStatus UNKNOWN = new ClusterStatus(new TreeMap<>());

  /// Nodes speak every second: of one that was silent for so long nothing is known any more.
  static final long FORGOTTEN_NANOS = 5_000_000_000L;

  private record Heard(NodeStatus status, long atNanos) {}

  private final SortedMap<NodeId, Heard> heard;

  private ClusterStatus(SortedMap<NodeId, Heard> heard) {
    this.heard = heard;
  }

  /// With what a node says now, and without what is too old.
  public ClusterStatus with(NodeId node, NodeStatus status, long nowNanos) {
    SortedMap<NodeId, Heard> next = new TreeMap<>(heard);
    next.values().removeIf(each -> nowNanos - each.atNanos() > FORGOTTEN_NANOS);
    next.put(node, new Heard(status, nowNanos));
    return new ClusterStatus(next);
  }

  /// Whether a node said anything lately.
  public boolean isKnown(NodeId node) {
    return heard.containsKey(node);
  }

  /// Why a node's disk takes no more records, in words; null when it does, or nobody knows.
  public @Nullable String shortage(NodeId node) {
    Heard said = heard.get(node);
    return said == null ? null : said.status().shortage();
  }

  /// Whether a node's copy of an open segment is known to be late. Its writer's node says so.
  public boolean isLate(SegmentRecord segment, NodeId node) {
    Heard said = heard.get(segment.writer().node());
    return said != null && said.status().isLate(segment.id(), node);
  }
}
