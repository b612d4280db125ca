package io.floe.consensus.node;

import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.SealTrigger;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.metadata.ReplicaId;

/// Rules of the node cores that a simulation overrides to plant a bug and show that its checkers
/// catch it. Production code uses [#SAFE].
///
/// Thread-safety: immutable.
public class NodeRules {
  public static final NodeRules SAFE = new NodeRules();

  protected NodeRules() {}

  /// Each start is a new incarnation, so that it never resumes a segment of an earlier one (I2).
  protected ProcessIncarnation nextIncarnation(ProcessIncarnation registered) {
    return new ProcessIncarnation(registered.value() + 1);
  }

  /// Whether a start keeps the output of a pending rewrite. The previous incarnation may have
  /// reported it, and the commit then counts this store as a holder (I28).
  protected boolean keepsPendingOutputs() {
    return true;
  }

  /// Whether a message starts an idle follower. A fence must: after a restart every replica is
  /// idle, and the seal needs its answer.
  protected boolean startsFollower(ReplicationMessage message) {
    return true;
  }

  /// A local writer stops before its replica is fenced. Otherwise it counts writes that were in
  /// flight, beyond the end that the replica reports (I5).
  protected boolean stopsWriterBeforeFence() {
    return true;
  }

  /// Whether a sealer may stop waiting for a replica. Being down is not enough: the replica may
  /// hold acknowledged records (I4).
  protected boolean isLost(ReplicaId replica, LivenessView view) {
    return !view.isRegistered(replica);
  }

  /// Whether the next tick plans seals after a liveness change. The periodic plan is no substitute,
  /// because it stops once all nodes are connected.
  protected boolean replansAfterLivenessChange() {
    return true;
  }

  /// Whether a peer counts as connected after a session with it opened or closed.
  ///
  /// @param wasLost whether an earlier session with the peer was lost
  protected boolean isConnected(boolean isOpen, boolean wasLost) {
    return isOpen;
  }

  /// Whether a stopping node requests a partition's move again. A writer that had already proposed
  /// a roll ignores the request, and goes on with another segment.
  protected boolean requestsMoveAgain(SegmentId requested, SegmentId open) {
    return !open.equals(requested);
  }

  /// Whether a trigger starts a seal. Each reason is the only way out of some failure.
  protected boolean startsSeal(SealTrigger.Reason reason) {
    return true;
  }
}
