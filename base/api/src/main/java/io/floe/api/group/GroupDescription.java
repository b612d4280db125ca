package io.floe.api.group;

import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// A group with its members, and its position in each partition.
///
/// @param assignor null if there is none, or it has no name
/// @param members ordered by id
/// @param partitions all those of the topics in [GroupSummary#lagByTopic], in order
public record GroupDescription(
    GroupSummary summary,
    @Nullable String assignor,
    List<Member> members,
    List<PartitionLag> partitions) {

  /// A member of a group.
  ///
  /// @param instanceId of a static member
  /// @param assignment in a streams group, the input partitions of its active tasks
  public record Member(
      String id,
      @Nullable String instanceId,
      String clientId,
      String host,
      SortedSet<GroupPartition> assignment) {}

  /// A group's position in a partition. The start and end are null if its leader did not answer.
  ///
  /// @param memberId null in a share group, whose members share partitions
  /// @param isStalled whether the committed offset is known not to have changed for [#STALL]
  public record PartitionLag(
      GroupPartition partition,
      @Nullable Long committedOffset,
      @Nullable Long startOffset,
      @Nullable Long endOffset,
      Lag lag,
      @Nullable String memberId,
      boolean isStalled) {
    /// Twelve times the interval of Kafka's automatic commits.
    public static final Duration STALL = Duration.ofMinutes(1);
  }
}
