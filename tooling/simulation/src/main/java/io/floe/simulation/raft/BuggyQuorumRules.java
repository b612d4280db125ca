package io.floe.simulation.raft;

import io.floe.consensus.metadata.quorum.QuorumRules;
import org.jspecify.annotations.Nullable;

/// The rules of the quorum cores, without the one that a planted bug breaks.
final class BuggyQuorumRules extends QuorumRules {
  private final @Nullable RaftBug bug;

  BuggyQuorumRules(@Nullable RaftBug bug) {
    this.bug = bug;
  }

  @Override
  protected boolean mayMoveToNewSession(boolean wasSent) {
    return bug == RaftBug.RESENDS_IN_A_NEW_SESSION || super.mayMoveToNewSession(wasSent);
  }

  @Override
  protected boolean maySend(long sequence, long answeredBelow, int answersMax) {
    return bug == RaftBug.OVERFILLS_ITS_SESSION
        || super.maySend(sequence, answeredBelow, answersMax);
  }

  @Override
  protected boolean isRemoved(long memberAt, long commitIndex) {
    return bug == RaftBug.STOPS_BEFORE_ITS_ADMISSION || super.isRemoved(memberAt, commitIndex);
  }

  @Override
  protected boolean mayFound(int silentSeeds) {
    return bug == RaftBug.FOUNDS_WITHOUT_ALL_SEEDS || super.mayFound(silentSeeds);
  }

  @Override
  protected boolean mayReplace(String reasonToWait) {
    return bug == RaftBug.REPLACES_WITHOUT_WAITING || super.mayReplace(reasonToWait);
  }
}
