package io.floe.api.admin;

import io.floe.model.NodeId;
import io.floe.model.StoreIncarnation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The metadata quorum, as one node sees it.
///
/// @param leader null while none is known
/// @param members voters first, each in id order
public record ClusterView(
    @Nullable NodeId leader, long term, long commitIndex, List<Member> members) {
  public ClusterView {
    members = List.copyOf(members);
  }

  /// A voter or observer.
  ///
  /// @param lastIndex of its log; -1 when this node does not know: only the leader knows all
  public record Member(NodeId node, StoreIncarnation store, boolean isVoter, long lastIndex) {}
}
