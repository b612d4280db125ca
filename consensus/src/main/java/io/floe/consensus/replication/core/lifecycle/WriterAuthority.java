package io.floe.consensus.replication.core.lifecycle;

import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.WriterId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides for one partition whether this process may start a segment writer, and when a change of
/// the metadata must stop the running one.
///
/// Thread-safety: none.
public final class WriterAuthority {
  private final WriterId self;
  private final WriterRules rules;
  private @Nullable SegmentRecord written;
  private @Nullable NodeId nextWriter;

  /// The segment that this process gave up and never opens again.
  private @Nullable SegmentId revoked;

  public WriterAuthority(WriterId self, WriterRules rules) {
    this.self = self;
    this.rules = rules;
  }

  /// Whether a writer may be started for the partition's last segment.
  ///
  /// @param isStored whether the local store already holds the segment. It does when a fence
  ///   arrived before the metadata entry that opened the segment.
  public boolean mayStart(SegmentRecord last, boolean isStored) {
    return last.state() instanceof SegmentState.Open
        && last.writer().equals(self)
        && !last.id().equals(revoked)
        && !isStored;
  }

  /// Whether this process can confirm its leadership without starting a writer: the segment has one
  /// replica, so no other node can seal it unless this one gives it up.
  public boolean isUncontested(SegmentRecord last, boolean isStored, ReplicaId local) {
    return mayStart(last, isStored) && last.replicas().equals(List.of(local));
  }

  public void writerStarted(SegmentRecord segment) {
    written = segment;
  }

  public void writerEnded() {
    written = null;
  }

  public boolean isWriting(SegmentId segment) {
    return written != null && written.id().equals(segment);
  }

  /// Forbids any new writer of a segment.
  public void revoke(SegmentId segment) {
    revoked = segment;
  }

  /// See [RollEffects#announceNextWriter].
  public void handingOver(@Nullable NodeId next) {
    nextWriter = next;
  }

  /// Takes the partition's last segment after a change of the metadata. Returns whether the running
  /// writer must stop, and revokes its segment if so. A writer survives its own roll: it learns the
  /// outcome from its proposal, and then writes the footer.
  public boolean lastSegmentChanged(SegmentRecord last) {
    if (written == null
        || (last.state() instanceof SegmentState.Open
            && (last.id().equals(written.id()) || isOwnRoll(written, last)))) {
      return false;
    }
    revoked = written.id();
    return true;
  }

  private boolean isOwnRoll(SegmentRecord before, SegmentRecord last) {
    return last.writer().equals(self)
        ? rules.isSameLeadership(before, last)
        : last.id().value() > before.id().value() && last.writer().node().equals(nextWriter);
  }
}
