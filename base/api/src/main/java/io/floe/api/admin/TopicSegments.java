package io.floe.api.admin;

import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The segment chains of a topic.
///
/// @param segments the newest of each partition, by partition and then by offset
/// @param gaps offset ranges that operators gave up
/// @param omittedByPartition the number of older segments, for each partition that has unlisted
///   ones
public record TopicSegments(
    String topic,
    List<Segment> segments,
    List<Gap> gaps,
    Map<Integer, Integer> omittedByPartition) {
  public TopicSegments {
    segments = List.copyOf(segments);
    gaps = List.copyOf(gaps);
    omittedByPartition = Map.copyOf(omittedByPartition);
  }

  /// The listed segments of one partition, in offset order.
  public List<Segment> chain(int partition) {
    return segments.stream().filter(segment -> segment.partition() == partition).toList();
  }

  /// The number of older segments that are not listed.
  public int omitted() {
    return omittedByPartition.values().stream().mapToInt(Integer::intValue).sum();
  }

  /// One segment.
  ///
  /// @param endOffset -1 until the segment is sealed
  /// @param isRewritten whether compaction wrote it, so that some offsets may have no record
  public record Segment(
      int partition,
      SegmentId id,
      int epoch,
      long baseOffset,
      long endOffset,
      State state,
      NodeId writer,
      List<Replica> replicas,
      int ackQuorum,
      boolean isRewritten) {
    public Segment {
      replicas = List.copyOf(replicas);
    }

    public boolean isSealed() {
      return state instanceof State.Sealed;
    }

    /// Whether only the object store has it.
    public boolean isEvicted() {
      return isSealed() && replicas.isEmpty();
    }

    /// The replicas that can answer now.
    public List<Replica> live() {
      return replicas.stream().filter(replica -> replica.status() == Replica.Status.LIVE).toList();
    }

    /// The replicas that are down or lost.
    public List<Replica> missing() {
      return replicas.stream().filter(replica -> replica.status() != Replica.Status.LIVE).toList();
    }

    /// How many replicas must answer to establish which records were acknowledged.
    public int recoveryQuorum() {
      return replicas.size() - ackQuorum + 1;
    }

    /// Whether records are lost if these nodes never return. A sealed segment is lost when no
    /// replica remains; an open one when too few remain for its recovery quorum.
    public boolean isLostWith(Set<NodeId> nodes) {
      return isSealed()
          ? !isEvicted()
              && live().isEmpty()
              && missing().stream()
                  .allMatch(
                      each -> each.status() == Replica.Status.LOST || nodes.contains(each.node()))
          : live().size() < recoveryQuorum()
              && missing().stream().anyMatch(each -> nodes.contains(each.node()));
    }
  }

  /// The stage of a segment's life cycle.
  public sealed interface State {
    record Open() implements State {}

    record Sealing(NodeId sealer, long attempt) implements State {}

    /// Immutable. It is damaged if some of its records cannot be read on any replica.
    record Sealed(boolean isDamaged) implements State {}
  }

  /// One replica of a segment.
  public record Replica(NodeId node, Status status) {
    /// Whether a replica can answer.
    public enum Status {
      LIVE,
      /// Its node is unreachable.
      DOWN,
      /// Its store was wiped, or its node has left the cluster.
      LOST
    }
  }

  /// The offsets `[fromOffset, toOffset)`, which have no records. Acknowledged ones may be lost.
  public record Gap(
      int partition, SegmentId segment, long fromOffset, long toOffset, String reason) {}
}
