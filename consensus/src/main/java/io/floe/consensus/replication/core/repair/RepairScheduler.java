package io.floe.consensus.replication.core.repair;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.TieringEvent;
import io.floe.consensus.placement.BalancePlan;
import io.floe.consensus.placement.IdleTargets;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.RepairPlan;
import io.floe.consensus.placement.RollWanted;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReplicaId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides when a node does its part of the [RepairPlan] and the [BalancePlan]: which sealed
/// segments it copies, which replicas it has removed, and which open segments it rolls.
///
/// A plan looks at every segment, so a tick plans only if something changed that may lead to
/// another plan. New metadata alone seldom does, and waits for [PlanPace].
///
/// Units: nanoseconds of a clock that does not go back. Thread-safety: none. Errors:
/// [BrokenInvariant] when an event cannot be true. Source: `docs/internals/placement.md`.
public final class RepairScheduler {
  public static final long TICK_NANOS = 1_000_000_000L;

  /// Leaders move only when the live nodes have been the same for this long.
  static final long CALM_NANOS = 30_000_000_000L;

  /// The roll of a segment is not asked for again within this time.
  static final long ROLL_NANOS = 10_000_000_000L;

  /// What a plan depends on, besides the metadata and the timers.
  private record Conditions(
      Set<NodeId> live,
      Set<NodeId> gone,
      Set<NodeId> deprioritized,
      Set<NodeId> impaired,
      boolean isCalm,
      boolean hasRoom) {}

  private final NodeId self;
  private final SchedulerRules rules;
  private final SchedulerHost host;
  private final RepairBackoff backoff = new RepairBackoff();
  private final RepairQueue repairs;
  private final ReplicaRemovals removals;
  private final IdleTargets targets = new IdleTargets();
  private final PlanPace pace = new PlanPace();
  private final FailoverHold hold;
  private final Map<SegmentId, Long> rolledAtNanos = new TreeMap<>();

  private MetadataState state;
  private Conditions conditions =
      new Conditions(Set.of(), Set.of(), Set.of(), Set.of(), false, true);
  private long calmSinceNanos;
  private boolean isPlanDue = true;

  /// Whether entries were applied since the last plan.
  private boolean isStateNew;

  /// Set from a tick that planned until its [SchedulerEvent.TickEnded].
  private @Nullable Long planBeganNanos;

  private boolean isStepping;

  public RepairScheduler(
      ReplicaId self,
      MetadataState state,
      long nowNanos,
      SchedulerRules rules,
      SchedulerHost host) {
    this.self = self.node();
    this.state = state;
    this.rules = rules;
    this.host = host;
    calmSinceNanos = nowNanos;
    hold = new FailoverHold(nowNanos);
    repairs = new RepairQueue(self, backoff, rules, host);
    removals = new ReplicaRemovals(repairs, backoff, host);
  }

  /// The metadata after the last [SchedulerEvent.Applied].
  public MetadataState state() {
    return state;
  }

  /// Takes one event and tells the host what to do.
  public void step(SchedulerEvent event) {
    if (isStepping) {
      throw new BrokenInvariant("one step at a time", "the host called the repair scheduler");
    }
    isStepping = true;
    switch (event) {
      case SchedulerEvent.Applied e -> applied(e);
      case SchedulerEvent.Wanted e -> wanted(e.segment());
      case SchedulerEvent.Tick e -> tick(e);
      case SchedulerEvent.TickEnded e -> tickEnded(e.nowNanos());
      case SchedulerEvent.Installed e -> repairs.installed(e.segment());
      case SchedulerEvent.RepairEnded e -> repairEnded(e);
      case SchedulerEvent.Verified e -> isPlanDue |= removals.verified(state, e);
      case SchedulerEvent.RemovalEnded e -> isPlanDue |= removals.ended(state, e.isSurplus());
    }
    isStepping = false;
  }

  /// Checks the invariants that hold between two steps.
  public void checkState() {
    repairs.checkState();
    removals.checkState();
  }

  private void applied(SchedulerEvent.Applied applied) {
    state = applied.state();
    isStateNew = true;
    for (MetadataEvent event : applied.events()) {
      hold.applied(event, applied.nowNanos());
      switch (event) {
        case MetadataEvent.ReplicaReplaced replaced -> {
          repairs.segmentChanged(replaced.segment());
          ReplicaId added = replaced.added();
          if (added != null) {
            targets.copied(added.node(), applied.nowNanos());
          }
        }
        case TieringEvent.Evicted evicted -> {
          backoff.forgetFailures(evicted.segment());
          repairs.segmentChanged(evicted.segment());
        }
        case MetadataEvent.RewriteCommitted committed -> {
          committed.inputs().forEach(backoff::forgetFailures);
          committed.inputs().forEach(repairs::segmentChanged);
        }
        case MetadataEvent.TopicDeleted _,
            MetadataEvent.SegmentsGivenUp _,
            MetadataEvent.PartitionsTrimmed _ ->
            repairs.allSegmentsChanged();
        default -> {}
      }
    }
  }

  private void wanted(SegmentId segment) {
    repairs.want(segment);
    isPlanDue = true;
  }

  private void tick(SchedulerEvent.Tick tick) {
    LivenessView view = tick.view();
    long nowNanos = tick.nowNanos();
    if (!view.live().equals(conditions.live)) {
      calmSinceNanos = nowNanos;
    }
    boolean isCalm = nowNanos - calmSinceNanos >= CALM_NANOS;
    Conditions before = conditions;
    conditions =
        new Conditions(
            view.live(),
            view.gone(),
            view.deprioritized(),
            view.impaired(),
            isCalm,
            tick.hasRoom());
    isPlanDue |= !conditions.equals(before);
    isPlanDue |= backoff.tick(nowNanos, host::isConnected) && rules.replansAfterBackoff();
    isPlanDue |= rolledAtNanos.values().removeIf(atNanos -> nowNanos - atNanos > ROLL_NANOS);
    isPlanDue |= targets.tick(nowNanos);
    if ((isPlanDue || (isStateNew && pace.isRested(nowNanos))) && !hold.isHolding(nowNanos)) {
      isPlanDue = false;
      isStateNew = false;
      planBeganNanos = nowNanos;
      // The view's metadata may be older than this one, and no further plan would be due.
      plan(view.with(state), nowNanos);
    }
  }

  private void tickEnded(long nowNanos) {
    if (planBeganNanos != null) {
      pace.planned(planBeganNanos, nowNanos);
      planBeganNanos = null;
    }
  }

  private void plan(LivenessView view, long nowNanos) {
    RepairPlan ofAll =
        RepairPlan.plan(view, RepairPlan.Bounds.DEFAULT, backoff::isDeferred, targets::isIdle);
    targets.planned(ofAll.copies(), nowNanos);
    RepairPlan plan = ofAll.of(self);
    repairs.planned(state, plan.copies());
    repairs.fill(view, conditions.hasRoom, nowNanos);
    removals.planned(state, plan.removals());
    boolean areRollsLeft = plan.rolls().size() == RepairPlan.Bounds.DEFAULT.rollsPerWriter();
    for (RollWanted roll : plan.rolls()) {
      if ((conditions.isCalm || roll.why() != RollWanted.Why.PREFERRED_LEADER)
          && claimRoll(roll.segment(), nowNanos)) {
        host.roll(roll.partition(), roll.segment(), roll.why().toString(), null);
        // A segment that lacks a replica loses its ack quorum with the next failure, so the rolls
        // beyond the bound must not wait for the pace.
        isPlanDue |= areRollsLeft && roll.why() == RollWanted.Why.MORE_COPIES;
      }
    }
    if (conditions.isCalm
        || view.isImpaired(self)
        || state.nodes().stream().anyMatch(NodeRecord::isDraining)) {
      balance(view, nowNanos);
    }
  }

  private void balance(LivenessView view, long nowNanos) {
    for (BalancePlan.Move move : BalancePlan.plan(view, BalancePlan.Settings.AUTOMATIC).of(self)) {
      if (claimRoll(move.segment(), nowNanos)) {
        String reason = move.reason().toString();
        if (move.reason() == BalancePlan.Reason.COPIES) {
          host.exchange(move.partition(), move.segment(), reason, move.from(), move.to());
        } else {
          host.roll(move.partition(), move.segment(), reason, move.next().writer().node());
        }
      }
    }
  }

  /// Returns false if the segment's roll was asked for a moment ago.
  private boolean claimRoll(SegmentId segment, long nowNanos) {
    return rolledAtNanos.putIfAbsent(segment, nowNanos) == null;
  }

  private void repairEnded(SchedulerEvent.RepairEnded ended) {
    repairs.ended(state, ended.segment(), ended.isListed(), ended.nowNanos());
    isPlanDue = true;
    if (!hold.isHolding(ended.nowNanos())) {
      // Many small repairs must not wait for a plan each.
      repairs.fill(ended.view().with(state), conditions.hasRoom, ended.nowNanos());
    }
  }
}
