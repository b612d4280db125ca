package io.floe.consensus.node;

import io.floe.consensus.placement.SealTrigger;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.ProcessIncarnation;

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

  /// Whether a peer counts as connected after a session with it opened or closed.
  ///
  /// @param wasLost whether an earlier session with the peer was lost
  protected boolean isConnected(boolean isOpen, boolean wasLost) {
    return isOpen;
  }

  /// Whether a trigger starts a seal. Each reason is the only way out of some failure.
  protected boolean startsSeal(SealTrigger.Reason reason) {
    return true;
  }
}
