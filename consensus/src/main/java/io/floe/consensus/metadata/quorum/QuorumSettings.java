package io.floe.consensus.metadata.quorum;

import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.RaftSettings;

/// The settings of a [QuorumMember].
///
/// @param dataHost the host of this node's data plane
/// @param answersMax the number of unconfirmed answers that the state machine keeps per session
/// @param replaceWipedAfterNanos how long the previous incarnation of a wiped node must be silent
///   before the leader removes it; 0 leaves that to an operator
public record QuorumSettings(
    Bootstrap.Setup setup,
    String dataHost,
    RaftSettings raft,
    int answersMax,
    long replaceWipedAfterNanos) {

  MemberId self() {
    return setup.self();
  }

  String address() {
    return setup.address();
  }
}
