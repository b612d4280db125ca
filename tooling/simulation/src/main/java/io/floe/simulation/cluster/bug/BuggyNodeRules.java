package io.floe.simulation.cluster.bug;

import io.floe.consensus.node.NodeRules;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.SealTrigger;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.metadata.ReplicaId;
import io.floe.simulation.cluster.host.SimulatedHost;
import org.jspecify.annotations.Nullable;

/// The rules of the node cores, with one of them broken on purpose.
public final class BuggyNodeRules extends NodeRules {
  private final @Nullable ClusterBug bug;
  private final CompactionBug compactionBug;

  public BuggyNodeRules(SimulatedHost node) {
    bug = node.bug;
    compactionBug = node.compactionBug;
  }

  @Override
  protected boolean keepsPendingOutputs() {
    return compactionBug != CompactionBug.PENDING_OUTPUT_CLEANED_AS_ORPHAN;
  }

  @Override
  protected boolean startsFollower(ReplicationMessage message) {
    return bug != ClusterBug.IDLE_REPLICA_IGNORES_A_FENCE
        || !(message instanceof ReplicationMessage.Fence);
  }

  @Override
  protected ProcessIncarnation nextIncarnation(ProcessIncarnation registered) {
    return bug == ClusterBug.INCARNATION_REUSED ? registered : super.nextIncarnation(registered);
  }

  @Override
  protected boolean stopsWriterBeforeFence() {
    return bug != ClusterBug.WRITER_NOT_STOPPED_BY_A_FENCE;
  }

  @Override
  protected boolean isLost(ReplicaId replica, LivenessView view) {
    return bug == ClusterBug.DOWN_REPLICA_COUNTED_AS_LOST
        ? !view.isGood(replica)
        : super.isLost(replica, view);
  }

  @Override
  protected boolean replansAfterLivenessChange() {
    return bug != ClusterBug.NO_PLAN_AFTER_A_LIVENESS_CHANGE;
  }

  @Override
  protected boolean isConnected(boolean isOpen, boolean wasLost) {
    return isOpen && !(wasLost && bug == ClusterBug.LOST_SESSION_NEVER_RESTORED);
  }

  @Override
  protected boolean requestsMoveAgain(SegmentId requested, SegmentId open) {
    return bug != ClusterBug.HANDOVER_NOT_REPEATED_AFTER_A_ROLL
        && super.requestsMoveAgain(requested, open);
  }

  @Override
  protected boolean startsSeal(SealTrigger.Reason reason) {
    return bug != ClusterBug.NO_SEAL_AFTER_A_WRITER_RESTART
        || reason != SealTrigger.Reason.WRITER_RESTARTED;
  }
}
