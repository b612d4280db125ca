package io.floe.simulation.cluster.bug;

import io.floe.consensus.replication.core.sealer.SealerRules;
import io.floe.consensus.replication.message.ReplicationMessage.FenceReport;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.ReplicaId;
import org.jspecify.annotations.Nullable;

/// The rules of a seal with one of them broken on purpose.
public final class BuggySealerRules extends SealerRules {
  private final @Nullable ClusterBug bug;

  public BuggySealerRules(@Nullable ClusterBug bug) {
    this.bug = bug;
  }

  @Override
  protected int recoveryQuorum(int replicas, int ackQuorum) {
    int quorum = super.recoveryQuorum(replicas, ackQuorum);
    return bug == ClusterBug.RECOVERY_QUORUM_ONE_LESS ? Math.max(1, quorum - 1) : quorum;
  }

  @Override
  protected boolean isReplica(ReplicaId named, StoreIncarnation speaks) {
    return bug == ClusterBug.WIPED_STORE_COUNTS || super.isReplica(named, speaks);
  }

  @Override
  protected boolean mayBeCommitted(int holders, int ackQuorum) {
    return super.mayBeCommitted(
        bug == ClusterBug.RECOVERY_QUORUM_ONE_LESS ? holders - 1 : holders, ackQuorum);
  }

  @Override
  protected boolean isQuorumWithDamaged(int complete, int damaged, int ackQuorum) {
    return bug == ClusterBug.BELOW_QUORUM_WITHOUT_DAMAGE
        || super.isQuorumWithDamaged(complete, damaged, ackQuorum);
  }

  @Override
  protected boolean mayHaveAcked(FenceReport report, long endOffset) {
    return bug != ClusterBug.DAMAGED_COUNTED_AS_SHORT && super.mayHaveAcked(report, endOffset);
  }
}
