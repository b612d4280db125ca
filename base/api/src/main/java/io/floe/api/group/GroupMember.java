package io.floe.api.group;

import org.jspecify.annotations.Nullable;

/// Who commits or asks.
///
/// @param memberEpoch of the last heartbeat's answer
/// @param instanceId of a static member
public record GroupMember(String memberId, int memberEpoch, @Nullable String instanceId) {
  public GroupMember(String memberId, int memberEpoch) {
    this(memberId, memberEpoch, null);
  }
}
