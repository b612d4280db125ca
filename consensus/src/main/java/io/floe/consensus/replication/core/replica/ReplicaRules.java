package io.floe.consensus.replication.core.replica;

import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.metadata.ReplicaId;

/// The rules of a copy on which safety rests, each in one place. Nobody but a simulator that plants
/// bugs overrides one: it shows that its checkers would notice the rule's absence.
///
/// Thread-safety: immutable.
public class ReplicaRules {
  /// Those of the protocol.
  public static final ReplicaRules SAFE = new ReplicaRules();

  protected ReplicaRules() {}

  /// Who reports a tail is fenced, durably, before: or acks go on behind the report (I4).
  protected boolean mustPersistFence() {
    return true;
  }

  /// Fence and tail go in one message: a tail that is read before the fence holds says nothing
  /// (I4).
  protected boolean mayReportBeforeFence() {
    return false;
  }

  /// Only the life of a store that the segment names is asked, in any quorum (I13).
  protected boolean isReplica(SegmentDescription segment, ReplicaId self) {
    return segment.replicas().contains(self);
  }

  /// A fence for a segment that this node has not heard of creates it: or the OPEN that is applied
  /// later opens a copy that said it was fenced (I5).
  protected boolean mustCreateFenced() {
    return true;
  }

  /// Only recovery writes of the attempt that fenced the copy, or of a higher one (I7).
  protected boolean mayRecover(long attempt, long fencedAttempt) {
    return attempt >= fencedAttempt;
  }

  /// Readers see what is committed and here (I10).
  protected long readableEnd(long highWatermark, long durableEnd) {
    return Math.min(highWatermark, durableEnd);
  }

  /// An ack needs the table at the base: the segments below may be gone when it is asked for (I18).
  protected boolean mayAckWithoutTable() {
    return false;
  }
}
