package io.floe.api.group;

import io.floe.api.Caller;
import io.floe.model.NodeId;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Inspects and changes the consumer groups that one node coordinates. [#coordinator] says which
/// node to ask.
///
/// A dry run makes the checks of the change and returns its result, but changes nothing. Only a
/// real [#resetOffsets] creates `__consumer_offsets`.
///
/// Thread-safety: any thread; nothing blocks. Errors: stages fail with [GroupAdminException], or
/// with `AccessDeniedException`. Results leave out the groups and topics that the caller may not
/// describe.
public interface GroupAdmin {
  /// The last known coordinator of each partition of `__consumer_offsets`, which may be down. Empty
  /// while that topic does not exist.
  List<NodeId> coordinators();

  /// The node to ask about a group: this one while `__consumer_offsets` does not exist, and null
  /// while the coordinator is down or being replaced.
  @Nullable NodeId coordinator(String groupId);

  /// This node's groups. Callers share a result for about a second.
  CompletionStage<GroupListing> list(Caller caller);

  CompletionStage<GroupDescription> describe(Caller caller, String groupId);

  /// Commits offsets for a group without members, and creates the group if it does not exist.
  ///
  /// @param resets must not select a partition twice
  CompletionStage<List<OffsetChange>> resetOffsets(
      Caller caller, String groupId, List<OffsetReset> resets, boolean isDryRun);

  /// Deletes the committed offsets in a topic to which no member subscribes.
  ///
  /// @param partition null for all
  CompletionStage<List<OffsetChange>> deleteOffsets(
      Caller caller, String groupId, String topic, @Nullable Integer partition, boolean isDryRun);

  /// Deletes a group without members, and its offsets.
  CompletionStage<List<OffsetChange>> delete(Caller caller, String groupId, boolean isDryRun);
}
