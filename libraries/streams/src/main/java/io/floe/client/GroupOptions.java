package io.floe.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a source belongs to a consumer group.
///
/// @param groupId the group; empty for none
/// @param instanceId makes the member static: it keeps its partitions over a quick restart. It
///   joins once its session before the restart has left, or has timed out when the process was
///   killed
/// @param assignor `uniform` or `range`; null for the coordinator's default
/// @param rebalanceTimeout how long the member may take to let go of partitions
/// @param stopTimeout how long a source that has ended stays in the group for commits that are
///   still to come; it leaves at once when all that it emitted is committed, or when it is drained
/// @param commitTimeout how long a commit is tried again
public record GroupOptions(
    String groupId,
    @Nullable String instanceId,
    @Nullable String assignor,
    Duration rebalanceTimeout,
    Duration stopTimeout,
    Duration commitTimeout) {
  public GroupOptions {
    List<String> problems = new ArrayList<>();
    Settings.requirePositive(problems, "rebalance-timeout", rebalanceTimeout);
    Settings.requirePositive(problems, "commit-timeout", commitTimeout);
    if (stopTimeout.isNegative()) {
      problems.add("stop-timeout is " + stopTimeout + ", must not be negative");
    }
    Settings.refuse("group settings", problems);
  }

  GroupOptions withGroupId(String groupId) {
    return new GroupOptions(
        groupId, instanceId, assignor, rebalanceTimeout, stopTimeout, commitTimeout);
  }

  public GroupOptions withInstanceId(String instanceId) {
    return new GroupOptions(
        groupId, instanceId, assignor, rebalanceTimeout, stopTimeout, commitTimeout);
  }

  public GroupOptions withAssignor(String assignor) {
    return new GroupOptions(
        groupId, instanceId, assignor, rebalanceTimeout, stopTimeout, commitTimeout);
  }

  public GroupOptions withRebalanceTimeout(Duration rebalanceTimeout) {
    return new GroupOptions(
        groupId, instanceId, assignor, rebalanceTimeout, stopTimeout, commitTimeout);
  }

  public GroupOptions withStopTimeout(Duration stopTimeout) {
    return new GroupOptions(
        groupId, instanceId, assignor, rebalanceTimeout, stopTimeout, commitTimeout);
  }

  public GroupOptions withCommitTimeout(Duration commitTimeout) {
    return new GroupOptions(
        groupId, instanceId, assignor, rebalanceTimeout, stopTimeout, commitTimeout);
  }
}
