package io.floe.api.group;

import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A member's sign of life. Nulls and -1 mean *as before*; a join must say everything.
///
/// @param memberId drawn by the member, a random UUID, kept for its life
/// @param memberEpoch 0 to join, [#LEAVE] or [#LEAVE_FOR_A_WHILE] to leave, else as last answered
/// @param instanceId of a static member: one that keeps its assignment when it comes back within
///   the session timeout under another member id
/// @param rack where the member is, for assignors that care
/// @param rebalanceTimeoutMillis how long the member may take to let go of partitions
/// @param topics names of the topics it reads
/// @param assignor `uniform` or `range`; null for the coordinator's default
/// @param owned what it reads now
public record GroupHeartbeat(
    String groupId,
    String memberId,
    int memberEpoch,
    @Nullable String instanceId,
    @Nullable String rack,
    int rebalanceTimeoutMillis,
    @Nullable SortedSet<String> topics,
    @Nullable String assignor,
    @Nullable SortedSet<GroupPartition> owned) {
  /// The epoch of a member that leaves.
  public static final int LEAVE = -1;

  /// The epoch of a static member that comes back soon.
  public static final int LEAVE_FOR_A_WHILE = -2;

  public GroupHeartbeat {
    if (groupId.isEmpty() || memberId.isEmpty()) {
      throw new IllegalArgumentException("a heartbeat needs a group and a member id");
    }
    topics = topics == null ? null : new TreeSet<>(topics);
    owned = owned == null ? null : new TreeSet<>(owned);
  }

  /// Joins, or joins anew after having been fenced; the member must hold nothing.
  public static GroupHeartbeat join(
      String groupId, String memberId, Collection<String> topics, int rebalanceTimeoutMillis) {
    return new GroupHeartbeat(
        groupId,
        memberId,
        0,
        null,
        null,
        rebalanceTimeoutMillis,
        new TreeSet<>(topics),
        null,
        new TreeSet<>());
  }

  /// Stays.
  ///
  /// @param owned what it reads now; null when that is as in the last beat
  public static GroupHeartbeat beat(
      String groupId,
      String memberId,
      int memberEpoch,
      @Nullable Collection<GroupPartition> owned) {
    return new GroupHeartbeat(
        groupId,
        memberId,
        memberEpoch,
        null,
        null,
        -1,
        null,
        null,
        owned == null ? null : new TreeSet<>(owned));
  }

  public static GroupHeartbeat leave(String groupId, String memberId) {
    return new GroupHeartbeat(groupId, memberId, LEAVE, null, null, -1, null, null, null);
  }

  /// A static member leaves and keeps its assignment until the session timeout.
  public static GroupHeartbeat leaveForAWhile(String groupId, String memberId, String instanceId) {
    return new GroupHeartbeat(
        groupId, memberId, LEAVE_FOR_A_WHILE, instanceId, null, -1, null, null, null);
  }

  /// The same of a static member.
  public GroupHeartbeat as(String instance) {
    return new GroupHeartbeat(
        groupId,
        memberId,
        memberEpoch,
        instance,
        rack,
        rebalanceTimeoutMillis,
        topics,
        assignor,
        owned);
  }

  /// The same with an assignor.
  public GroupHeartbeat with(String assignorName) {
    return new GroupHeartbeat(
        groupId,
        memberId,
        memberEpoch,
        instanceId,
        rack,
        rebalanceTimeoutMillis,
        topics,
        assignorName,
        owned);
  }
}
