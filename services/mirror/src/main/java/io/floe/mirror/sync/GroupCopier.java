package io.floe.mirror.sync;

import io.floe.api.group.CommitResult;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.OffsetCommit;
import io.floe.mirror.cluster.LocalCluster;
import io.floe.mirror.cluster.MirrorProgress;
import io.floe.mirror.core.MirrorRules;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;
import java.util.stream.Gatherers;

/// Commits the source's group offsets here. It repeats an unchanged offset now and then, so that it
/// does not expire.
///
/// Thread-safety: none; every method blocks.
public final class GroupCopier {
  private static final long REFRESH_NANOS = Duration.ofMinutes(1).toNanos();
  private static final int GROUPS_AT_ONCE = 64;
  private static final int TRIES = 15;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

  private final LocalCluster cluster;
  private final Map<String, Copied> copied = new HashMap<>();

  private record Copied(Map<GroupPartition, CommittedOffset> offsets, long nanos) {}

  /// What a pass could not copy as it is.
  ///
  /// @param clamped groups that are ahead of the copy
  /// @param notCopied groups that are used here
  public record Result(List<String> problems, List<String> notCopied, List<String> clamped) {}

  public GroupCopier(LocalCluster cluster) {
    this.cluster = cluster;
  }

  /// What a group has here once its offsets are copied. Partitions without a known end are left
  /// out.
  public static Map<GroupPartition, CommittedOffset> clamped(
      Map<GroupPartition, CommittedOffset> source, ToLongFunction<GroupPartition> localEnd) {
    Map<GroupPartition, CommittedOffset> offsets = new TreeMap<>();
    source.forEach(
        (partition, at) -> {
          long end = localEnd.applyAsLong(partition);
          if (end >= 0) {
            offsets.put(
                partition,
                new CommittedOffset(
                    MirrorRules.SAFE.groupOffset(at.offset(), end), -1, at.metadata()));
          }
        });
    return offsets;
  }

  public static ToLongFunction<GroupPartition> ends(MetadataState state, MirrorProgress progress) {
    return partition -> {
      TopicRecord topic = state.topic(partition.topic());
      return topic == null
          ? -1
          : progress.endOffset(new PartitionId(topic.id(), partition.index()));
    };
  }

  /// Commits the offsets that have changed or are due again.
  ///
  /// @param version of the mirror, from before the offsets and the ends were read
  public Result copy(
      String mirror,
      long version,
      Map<String, Map<GroupPartition, CommittedOffset>> groups,
      ToLongFunction<GroupPartition> localEnd) {
    Result result = new Result(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    copied.keySet().retainAll(groups.keySet());
    List<OffsetCommit> due = new ArrayList<>();
    groups.forEach(
        (group, source) -> {
          Map<GroupPartition, CommittedOffset> offsets = clamped(source, localEnd);
          if (!offsets.equals(source)) {
            result.clamped().add(group);
          }
          Copied last = copied.get(group);
          boolean isFresh =
              last != null
                  && last.offsets().equals(offsets)
                  && System.nanoTime() - last.nanos() < REFRESH_NANOS;
          if (!offsets.isEmpty() && !isFresh) {
            due.add(OffsetCommit.plain(group, offsets));
          }
        });
    List<OffsetCommit> left = due;
    for (int tries = TRIES; !left.isEmpty(); tries--) {
      boolean mayRetry = tries > 1 && cluster.mirror(mirror).version() == version;
      left =
          left.stream()
              .gather(Gatherers.windowFixed(GROUPS_AT_ONCE))
              .flatMap(part -> commit(mirror, version, part, mayRetry, result).stream())
              .toList();
      if (!left.isEmpty()) {
        cluster.sleep(RETRY_PAUSE);
      }
    }
    return result;
  }

  /// Returns the commits to try again.
  private List<OffsetCommit> commit(
      String mirror, long version, List<OffsetCommit> commits, boolean mayRetry, Result result) {
    Map<OffsetCommit, CompletionStage<CommitResult>> sent = new LinkedHashMap<>();
    for (OffsetCommit commit : commits) {
      copied.remove(commit.groupId());
      sent.put(commit, cluster.node().groups().commitMirrored(mirror, version, commit));
    }
    List<OffsetCommit> again = new ArrayList<>();
    sent.forEach(
        (commit, outcome) -> {
          String group = "group " + commit.groupId() + ": ";
          try {
            Map<GroupPartition, GroupError> refused = cluster.await(outcome).refused();
            if (refused.isEmpty()) {
              copied.put(commit.groupId(), new Copied(commit.offsets(), System.nanoTime()));
            } else if (refused.values().stream().allMatch(GroupError.INVALID_REQUEST::equals)) {
              result
                  .notCopied()
                  .add(
                      group
                          + "it has committed its own offsets here, as in "
                          + refused.keySet().iterator().next());
            } else {
              result
                  .problems()
                  .add(group + "offsets were refused: " + Set.copyOf(refused.values()));
            }
          } catch (CompletionException e) {
            GroupError error =
                e.getCause() instanceof GroupException known ? known.error() : GroupError.INTERNAL;
            if (error == GroupError.UNKNOWN_MEMBER || error == GroupError.GROUP_NOT_FOUND) {
              result
                  .notCopied()
                  .add(
                      group
                          + (error == GroupError.UNKNOWN_MEMBER
                              ? "it has members here"
                              : "it is a share group here"));
            } else if (error.isRetriable() && mayRetry) {
              again.add(commit);
            } else {
              result.problems().add(group + "its offsets were not committed: " + e.getMessage());
            }
          }
        });
    return again;
  }
}
