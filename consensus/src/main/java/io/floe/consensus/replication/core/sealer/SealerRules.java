package io.floe.consensus.replication.core.sealer;

import io.floe.consensus.replication.message.ReplicationMessage.FenceReport;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.ReplicaId;

/// The safety rules of a seal, one per method. Only a simulator that plants bugs overrides a rule,
/// to show that its checkers detect the violation.
///
/// Thread-safety: immutable.
public class SealerRules {
  /// The rules as the protocol specifies them.
  public static final SealerRules SAFE = new SealerRules();

  protected SealerRules() {}

  /// Qr = |R| − Qa + 1, so that the fenced replicas intersect every ack quorum (I4).
  protected int recoveryQuorum(int replicas, int ackQuorum) {
    return replicas - ackQuorum + 1;
  }

  /// A wiped store is a new incarnation, whose report says nothing about the old one's data (I13).
  protected boolean isReplica(ReplicaId expected, StoreIncarnation actual) {
    return expected.incarnation().equals(actual);
  }

  /// Whether the replica may have acknowledged the record at `endOffset` although it cannot read
  /// it.
  ///
  /// The recorded end decides, not the unreadable ranges: intact batches may follow a damaged
  /// range, and the readable prefix does not include them (I4).
  protected boolean mayHaveAcked(FenceReport report, long endOffset) {
    return report.endOffset() <= endOffset && endOffset < report.recordedEnd();
  }

  /// Once all replicas have reported, an in-doubt commit group counts as never synced. A damaged
  /// one never does (I13).
  protected boolean countsAsShort(FenceReport report) {
    return report.damaged().isEmpty();
  }

  /// Whether this many replicas could have formed an ack quorum.
  ///
  /// @param holders the replicas that may have the record: unreported, damaged or in doubt
  protected boolean mayBeCommitted(int holders, int ackQuorum) {
    return holders >= ackQuorum;
  }

  /// Whether only damage keeps the complete replicas below the ack quorum. Each damaged replica is
  /// one lost store already, so losing the segment still takes Qa lost stores (I7, I14).
  protected boolean isQuorumWithDamaged(int complete, int damaged, int ackQuorum) {
    return complete + damaged >= ackQuorum;
  }

  /// The timeout before a takeover. Its random part grows with the attempts, because sealers that
  /// keep preempting each other never finish. See [SealerSettings].
  ///
  /// @return how long to wait without progress from the current sealer
  protected long timeoutNanos(SealerSettings settings, long attempt, boolean isLost, long draw) {
    long spread = settings.spreadNanos() * Math.clamp(attempt, 1, 16);
    return (isLost ? 0 : settings.idleNanos()) + Long.remainderUnsigned(draw, spread);
  }
}
