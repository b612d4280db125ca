package io.floe.api.group;

import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A member's standing after a heartbeat.
///
/// @param heartbeatIntervalMillis beat again after so long, or earlier when something changed
/// @param assignment what the member is to read; null when that is as in the last answer. A join is
///   always answered with one, maybe empty
public record Membership(
    String memberId,
    int memberEpoch,
    int heartbeatIntervalMillis,
    @Nullable SortedSet<GroupPartition> assignment) {
  public Membership {
    assignment = assignment == null ? null : new TreeSet<>(assignment);
  }
}
