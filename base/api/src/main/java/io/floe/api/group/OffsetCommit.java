package io.floe.api.group;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Offsets to commit.
///
/// @param groupId not empty
/// @param member null for a group that is only a store of offsets
/// @param offsets not empty
public record OffsetCommit(
    String groupId,
    @Nullable GroupMember member,
    SortedMap<GroupPartition, CommittedOffset> offsets) {
  public OffsetCommit {
    if (groupId.isEmpty() || offsets.isEmpty()) {
      throw new IllegalArgumentException("a commit needs a group and offsets");
    }
    offsets = new TreeMap<>(offsets);
  }

  /// Without membership.
  public static OffsetCommit plain(String groupId, Map<GroupPartition, CommittedOffset> offsets) {
    return new OffsetCommit(groupId, null, new TreeMap<>(offsets));
  }

  public static OffsetCommit by(
      GroupMember member, String groupId, Map<GroupPartition, CommittedOffset> offsets) {
    return new OffsetCommit(groupId, member, new TreeMap<>(offsets));
  }
}
