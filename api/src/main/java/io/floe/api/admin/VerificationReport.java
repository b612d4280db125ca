package io.floe.api.admin;

import java.util.List;

/// How far a node is with verifying its copies as an operator asked.
///
/// @param token that the operator's request had
/// @param isDone whether all were looked at
/// @param total copies to look at
/// @param checked that were looked at
/// @param checkedBytes of those, in the files
/// @param openSegments unsealed segments of the same topics with a copy here: those are not looked
///   at
/// @param found copies that are not healthy, at most [#FOUND_MAX]
/// @param foundCount how many there are
public record VerificationReport(
    String token,
    boolean isDone,
    int total,
    int checked,
    long checkedBytes,
    int openSegments,
    List<ReplicaCheck> found,
    int foundCount) {
  /// Longest list of copies in an answer.
  public static final int FOUND_MAX = 1_000;

  public VerificationReport {
    found = List.copyOf(found);
  }
}
