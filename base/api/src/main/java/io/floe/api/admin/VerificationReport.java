package io.floe.api.admin;

import java.util.List;

/// The progress and results of one verification run on one node.
///
/// @param token names the run
/// @param total replicas to verify
/// @param checked replicas verified so far
/// @param checkedBytes their size on disk
/// @param openSegments unsealed replicas of the same topics, which are not verified
/// @param found unhealthy replicas, at most [#FOUND_MAX]
/// @param foundCount the number of unhealthy replicas
public record VerificationReport(
    String token,
    boolean isDone,
    int total,
    int checked,
    long checkedBytes,
    int openSegments,
    List<ReplicaCheck> found,
    int foundCount) {
  /// The most replicas that a report lists.
  public static final int FOUND_MAX = 1_000;

  public VerificationReport {
    found = List.copyOf(found);
  }
}
