package io.floe.simulation.cluster;

import io.floe.consensus.node.NodeRules;
import io.floe.consensus.placement.LivenessView;
import io.floe.model.ProcessIncarnation;
import io.floe.model.metadata.ReplicaId;
import org.jspecify.annotations.Nullable;

/// The rules of the node cores, with one of them broken on purpose.
final class BuggyNodeRules extends NodeRules {
  private final @Nullable ClusterBug bug;

  BuggyNodeRules(@Nullable ClusterBug bug) {
    this.bug = bug;
  }

  @Override
  protected boolean stopsWriterBeforeFence() {
    return bug != ClusterBug.WRITER_NOT_STOPPED_BY_A_FENCE;
  }

  @Override
  protected ProcessIncarnation nextIncarnation(ProcessIncarnation registered) {
    return bug == ClusterBug.INCARNATION_REUSED ? registered : super.nextIncarnation(registered);
  }

  @Override
  protected boolean isConnected(boolean isOpen, boolean wasLost) {
    return isOpen && !(wasLost && bug == ClusterBug.LOST_SESSION_NEVER_RESTORED);
  }

  @Override
  protected boolean isLost(ReplicaId replica, LivenessView view) {
    return bug == ClusterBug.DOWN_REPLICA_COUNTED_AS_LOST
        ? !view.isGood(replica)
        : super.isLost(replica, view);
  }
}
