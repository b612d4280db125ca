package io.floe.consensus.compaction;

import io.floe.model.SegmentId;
import io.floe.model.metadata.ReplicaId;

/// A target's answer to a [CopyRequest].
public record CopyReport(SegmentId output, ReplicaId replica, Status status, long copiedBytes) {
  /// The order is part of the wire format.
  public enum Status {
    COPYING,
    /// The output is synced there, with its footer.
    HELD,
    NO_SPACE
  }
}
