package io.floe.adminclient;

import java.util.List;

/// How far one node is with verifying its copies.
///
/// @param total copies to look at
/// @param checked that were looked at
/// @param checkedBytes of those
/// @param openSegments copies of segments that are not sealed: those are not looked at
/// @param badCount copies that are not what was sealed
/// @param bad the first 1,000 of them
public record ReplicaVerification(
    int node,
    boolean isDone,
    int total,
    int checked,
    long checkedBytes,
    int openSegments,
    int badCount,
    List<BadCopy> bad) {
  public ReplicaVerification {
    bad = List.copyOf(bad);
  }

  /// One copy.
  ///
  /// @param verdict DAMAGED, DIFFERS, MISSING, UNFINISHED or UNKNOWN
  /// @param problem for people
  public record BadCopy(
      String topic,
      int partition,
      long segment,
      long baseOffset,
      long endOffset,
      String verdict,
      String problem) {}
}
