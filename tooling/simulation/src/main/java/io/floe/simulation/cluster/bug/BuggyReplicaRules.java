package io.floe.simulation.cluster.bug;

import io.floe.consensus.replication.core.replica.ReplicaRules;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.metadata.ReplicaId;
import org.jspecify.annotations.Nullable;

/// The rules of a copy with one of them broken on purpose.
public final class BuggyReplicaRules extends ReplicaRules {
  private final @Nullable ClusterBug bug;

  public BuggyReplicaRules(@Nullable ClusterBug bug) {
    this.bug = bug;
  }

  @Override
  protected boolean mustPersistFence() {
    return bug != ClusterBug.FENCE_NOT_PERSISTED;
  }

  @Override
  protected boolean mayReportBeforeFence() {
    return bug == ClusterBug.TAIL_READ_BEFORE_THE_FENCE;
  }

  @Override
  protected boolean isReplica(SegmentDescription segment, ReplicaId self) {
    return super.isReplica(segment, self)
        || (bug == ClusterBug.WIPED_STORE_COUNTS
            && segment.replicas().stream().anyMatch(replica -> replica.node().equals(self.node())));
  }

  @Override
  protected boolean mustCreateFenced() {
    return bug != ClusterBug.FENCE_WITHOUT_CREATING;
  }

  @Override
  protected boolean mayRecover(long attempt, long fencedAttempt) {
    return bug == ClusterBug.RECOVERY_WRITE_OF_AN_OLDER_ATTEMPT
        || super.mayRecover(attempt, fencedAttempt);
  }

  @Override
  protected long readableEnd(long highWatermark, long durableEnd) {
    return bug == ClusterBug.READS_EXPOSED_TO_THE_DURABLE_END
        ? durableEnd
        : super.readableEnd(highWatermark, durableEnd);
  }
}
