package io.floe.model.metadata;

import io.floe.model.SegmentId;
import java.util.List;

/// A segment that is being written to replace neighbouring sealed segments. No reader sees it yet.
///
/// @param first the first of the inputs
/// @param last the last of the inputs
/// @param owner the process that writes it
/// @param targets the stores that are to hold it, the owner's among them
public record PendingRewrite(
    SegmentId output, SegmentId first, SegmentId last, WriterId owner, List<ReplicaId> targets) {
  public PendingRewrite {
    targets = List.copyOf(targets);
  }
}
