package io.floe.api.group;

import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A question for committed offsets.
///
/// @param member who asks; null for anybody, which is always answered. A member's question is
///   refused when its epoch is old
/// @param partitions null for all that the group has committed
public record OffsetQuery(
    String groupId, @Nullable GroupMember member, @Nullable SortedSet<GroupPartition> partitions) {
  public OffsetQuery {
    if (groupId.isEmpty()) {
      throw new IllegalArgumentException("an offset query needs a group");
    }
    partitions = partitions == null ? null : new TreeSet<>(partitions);
  }

  /// Everything that a group has committed.
  public static OffsetQuery all(String groupId) {
    return new OffsetQuery(groupId, null, null);
  }

  public static OffsetQuery of(String groupId, Collection<GroupPartition> partitions) {
    return new OffsetQuery(groupId, null, new TreeSet<>(partitions));
  }
}
