package io.floe.api.group;

import java.util.Map;
import java.util.TreeMap;

/// What became of a commit that was accepted.
///
/// @param refused partitions whose offset was not committed, and why; most often empty. Unknown
///   topics and too much metadata end up here, all else fails the whole commit
public record CommitResult(Map<GroupPartition, GroupError> refused) {
  public CommitResult {
    refused = new TreeMap<>(refused);
  }

  public boolean isComplete() {
    return refused.isEmpty();
  }
}
