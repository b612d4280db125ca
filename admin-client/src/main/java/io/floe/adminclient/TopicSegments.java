package io.floe.adminclient;

import java.util.List;
import java.util.Set;

/// The segments of a topic.
///
/// @param segments by partition, in offset order; the newest of each partition
/// @param gaps what operators sealed by force
/// @param omitted older segments that are not listed
public record TopicSegments(
    String topic, List<SegmentLine> segments, List<GapLine> gaps, int omitted) {
  public TopicSegments {
    segments = List.copyOf(segments);
    gaps = List.copyOf(gaps);
  }

  /// One segment.
  ///
  /// @param endOffset -1 while it is not sealed
  /// @param state open, sealing with who does it, or sealed
  /// @param replicas node ids, with `(down)` or `(lost)` behind those that are
  public record SegmentLine(
      int partition,
      long id,
      int epoch,
      long baseOffset,
      long endOffset,
      String state,
      int writer,
      List<String> replicas,
      int ackQuorum) {
    public SegmentLine {
      replicas = List.copyOf(replicas);
    }

    /// Copies that can be asked now.
    public List<String> answering() {
      return replicas.stream().filter(replica -> !replica.contains("(")).toList();
    }

    /// Copies that cannot, with why.
    public List<String> missing() {
      return replicas.stream().filter(replica -> replica.contains("(")).toList();
    }

    /// How many copies have to answer before anyone knows what was acknowledged.
    public int recoveryQuorum() {
      return replicas.size() - ackQuorum + 1;
    }

    public boolean isSealed() {
      return endOffset >= 0;
    }

    /// Whether records are lost if certain nodes never come back: no copy of a sealed segment is
    /// left, or too few of an open one, whose partition can then not be written either.
    public boolean isLostWith(Set<Integer> nodes) {
      return isSealed()
          ? answering().isEmpty()
              && missing().stream()
                  .allMatch(copy -> copy.endsWith("(lost)") || nodes.contains(nodeOf(copy)))
          : answering().size() < recoveryQuorum()
              && missing().stream().anyMatch(copy -> nodes.contains(nodeOf(copy)));
    }

    /// Of one of [#missing()].
    public static int nodeOf(String copy) {
      return Integer.parseInt(copy.substring(0, copy.indexOf('(')));
    }
  }

  /// A possible loss: offsets [from, to) have no records.
  public record GapLine(
      int partition, long segment, long fromOffset, long toOffset, String reason) {}
}
