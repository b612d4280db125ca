package io.floe.consensus.replication.core.sealer;

import io.floe.consensus.replication.message.ReplicationMessage.FenceReport;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.ReplicaId;

/// The rules of a seal on which safety rests, each in one place. Nobody but a simulator that plants
/// bugs overrides one: it shows that its checkers would notice the rule's absence.
///
/// Thread-safety: immutable.
public class SealerRules {
  /// Those of the protocol.
  public static final SealerRules SAFE = new SealerRules();

  protected SealerRules() {}

  /// Qr = R − Qa + 1, so that the fenced copies meet every ack quorum (I4).
  protected int recoveryQuorum(int replicas, int ackQuorum) {
    return replicas - ackQuorum + 1;
  }

  /// A wiped store is another one and knows nothing of what the old one held (I13).
  protected boolean isReplica(ReplicaId named, StoreIncarnation speaks) {
    return named.incarnation().equals(speaks);
  }

  /// Whether the copy may have acked the record at `endOffset`, though it cannot read it.
  ///
  /// What counts is the end of what it may have acked, not its unreadable ranges: behind a damaged
  /// range there may be whole batches, which its readable prefix does not show (I4).
  protected boolean mayHaveAcked(FenceReport report, long endOffset) {
    return report.endOffset() <= endOffset && endOffset < report.recordedEnd();
  }

  /// When all have answered, a group in doubt counts as never synced; a damaged one never does
  /// (I13).
  protected boolean countsAsShort(FenceReport report) {
    return report.damaged().isEmpty();
  }

  /// Whether so many copies may have been enough for an ack.
  ///
  /// @param holders copies that may have a record: unanswered, damaged or in doubt
  protected boolean mayBeCommitted(int holders, int ackQuorum) {
    return holders >= ackQuorum;
  }

  /// Whether only damage keeps the complete replicas below the ack quorum. Each damaged replica is
  /// one lost store already, so losing the segment still takes Qa lost stores (I7, I14).
  protected boolean isQuorumWithDamaged(int complete, int damaged, int ackQuorum) {
    return complete + damaged >= ackQuorum;
  }

  /// Sealers that always replace each other never end. See [SealerSettings].
  ///
  /// @return how long to wait without a sign of progress
  protected long timeoutNanos(SealerSettings settings, long attempt, boolean isLost, long draw) {
    long spread = settings.spreadNanos() * Math.clamp(attempt, 1, 16);
    return (isLost ? 0 : settings.idleNanos()) + Long.remainderUnsigned(draw, spread);
  }
}
