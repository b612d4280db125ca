package io.floe.simulation.cluster.bug;

import io.floe.consensus.replication.core.repair.SchedulerRules;
import org.jspecify.annotations.Nullable;

/// The rules of the repair scheduler, with one of them broken on purpose.
public final class BuggySchedulerRules extends SchedulerRules {
  private final @Nullable ClusterBug bug;

  public BuggySchedulerRules(@Nullable ClusterBug bug) {
    this.bug = bug;
  }

  @Override
  protected boolean replansAfterBackoff() {
    return bug != ClusterBug.NO_PLAN_AFTER_A_REPAIR_BACKOFF;
  }

  @Override
  protected boolean keepsWantedAfterFailure() {
    return bug != ClusterBug.DAMAGE_FORGOTTEN_AFTER_A_FAILED_REPAIR;
  }
}
