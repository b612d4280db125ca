package io.floe.consensus.node;

import io.floe.consensus.placement.LivenessView;
import io.floe.model.ProcessIncarnation;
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

  /// A local writer stops before its replica is fenced, so that nothing follows the end that the
  /// replica reports (I5).
  protected boolean stopsWriterBeforeFence() {
    return true;
  }

  /// Whether a peer counts as connected after a session with it opened or closed.
  ///
  /// @param wasLost whether an earlier session with the peer was lost
  protected boolean isConnected(boolean isOpen, boolean wasLost) {
    return isOpen;
  }

  /// Whether a sealer may stop waiting for a replica. Being down is not enough: the replica may
  /// hold acknowledged records (I4).
  protected boolean isLost(ReplicaId replica, LivenessView view) {
    return !view.isRegistered(replica);
  }
}
