package io.floe.consensus.replication.core.replica;

import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.metadata.ReplicaId;

/// The safety rules of a replica, one per method. Only a simulator that plants bugs overrides a
/// rule, to show that its checkers detect the violation.
///
/// Thread-safety: immutable.
public class ReplicaRules {
  /// The rules as the protocol specifies them.
  public static final ReplicaRules SAFE = new ReplicaRules();

  protected ReplicaRules() {}

  /// A replica persists its fence before it reports its end. Otherwise it could acknowledge appends
  /// beyond the reported end (I4).
  protected boolean mustPersistFence() {
    return true;
  }

  /// A replica confirms the fence and reports its end in one message. An end that is read before
  /// the fence takes effect may still grow (I4).
  protected boolean mayReportBeforeFence() {
    return false;
  }

  /// Only a store incarnation in the segment's replica set counts in any quorum (I13).
  protected boolean isReplica(SegmentDescription segment, ReplicaId self) {
    return segment.replicas().contains(self);
  }

  /// A fence for an unknown segment creates the replica, fenced. Otherwise a later OPEN would open
  /// a replica that has reported itself as fenced (I5).
  protected boolean mustCreateFenced() {
    return true;
  }

  /// A replica accepts only recovery writes of the attempt that fenced it, or of a higher one (I7).
  protected boolean mayRecover(long attempt, long fencedAttempt) {
    return attempt >= fencedAttempt;
  }

  /// Readers see only records that are committed and durable on this replica (I10).
  protected long readableEnd(long highWatermark, long durableEnd) {
    return Math.min(highWatermark, durableEnd);
  }

  /// A replica acknowledges nothing before it has the producer state at the base offset. The
  /// earlier segments may have been deleted by the time that state is needed (I18).
  protected boolean mayAckWithoutTable() {
    return false;
  }
}
