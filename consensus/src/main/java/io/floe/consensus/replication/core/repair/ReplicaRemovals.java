package io.floe.consensus.replication.core.repair;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.MetadataCommand.ReplaceReplica;
import io.floe.consensus.placement.RepairPlan;
import io.floe.consensus.replication.core.repair.SchedulerEvent.Verification;
import io.floe.consensus.replication.core.replica.SegmentKnowledge;
import io.floe.model.metadata.MetadataState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The removals of other nodes' replicas that a [RepairScheduler] proposes.
///
/// Lost and draining replicas go a whole plan at a time, since a node may have many thousands. A
/// surplus replica is as good as any other, so it goes only after the local one, which stays, was
/// verified: undetected damage would otherwise become a loss. Those go one at a time.
final class ReplicaRemovals {
  private final RepairQueue repairs;
  private final RepairBackoff backoff;
  private final SchedulerHost host;
  private final Deque<ReplaceReplica> surplus = new ArrayDeque<>();

  /// The surplus removal that waits for its verification.
  private @Nullable ReplaceReplica verifying;

  private boolean isSurplusProposed;

  /// Unanswered proposals for lost and draining replicas.
  private int proposals;

  ReplicaRemovals(RepairQueue repairs, RepairBackoff backoff, SchedulerHost host) {
    this.repairs = repairs;
    this.backoff = backoff;
    this.host = host;
  }

  void planned(MetadataState state, List<RepairPlan.Removal> removals) {
    surplus.clear();
    boolean isIdle = proposals == 0;
    for (RepairPlan.Removal removal : removals) {
      if (removal.isSurplus()) {
        surplus.add(removal.command());
      } else if (isIdle) {
        proposals++;
        host.proposeRemoval(removal.command(), false);
      }
    }
    verifyNext(state);
  }

  private void verifyNext(MetadataState state) {
    while (verifying == null && !isSurplusProposed && !surplus.isEmpty()) {
      ReplaceReplica next = surplus.remove();
      SegmentKnowledge.IsSealed known = RepairQueue.sealed(state, next.partition(), next.segment());
      // The plan may be older than the end of the previous removal.
      if (known != null && known.sealed().replicas().equals(next.expected())) {
        verifying = next;
        host.verify(next.segment());
      }
    }
  }

  /// Returns whether a new plan is due.
  boolean verified(MetadataState state, SchedulerEvent.Verified event) {
    ReplaceReplica removal = verifying;
    if (removal == null) {
      throw new BrokenInvariant("one verification at a time", "none was asked for");
    }
    verifying = null;
    boolean isSound =
        event.result().equals(new Verification.Intact(removal.endOffset(), removal.digest()));
    // The verification took a while: the other replicas must still be there.
    if (isSound && event.view().goodOf(removal.expected()) == removal.expected().size()) {
      isSurplusProposed = true;
      host.proposeRemoval(removal, true);
      return false;
    }
    if (!isSound && !(event.result() instanceof Verification.Unavailable)) {
      repairs.want(removal.segment());
    }
    backoff.defer(removal.segment(), event.nowNanos() + RepairBackoff.BACKOFF_NANOS);
    return continueWithSurplus(state);
  }

  /// Returns whether a new plan is due.
  boolean ended(MetadataState state, boolean isSurplus) {
    if (isSurplus ? !isSurplusProposed : proposals == 0) {
      throw new BrokenInvariant("one answer per removal", "none was proposed");
    }
    if (!isSurplus) {
      proposals--;
      return true;
    }
    isSurplusProposed = false;
    return continueWithSurplus(state);
  }

  private boolean continueWithSurplus(MetadataState state) {
    boolean wasLast = surplus.isEmpty();
    verifyNext(state);
    return wasLast;
  }

  void checkState() {
    int underWay = (verifying == null ? 0 : 1) + (isSurplusProposed ? 1 : 0);
    if (underWay > 1 || (underWay == 0 && !surplus.isEmpty())) {
      throw new BrokenInvariant(
          "one surplus removal at a time", underWay + " under way, " + surplus.size() + " waiting");
    }
  }
}
