package io.floe.consensus.replication.core.lifecycle;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.NextPlacement;
import io.floe.consensus.placement.NextSegment;
import io.floe.consensus.placement.SealTriggers;
import io.floe.consensus.placement.SuccessorPlanner;
import io.floe.consensus.placement.WriterTurn;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.core.WriterState;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaAssignment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Ends one segment: starts a roll when the [RollPolicy] or the node asks for one, places the
/// successor, builds the proposal and interprets its outcome. It also makes the writer resign when
/// other nodes can reach an ack quorum that this segment cannot.
///
/// [WriterCore] holds the roll's state and keeps it safe. This class makes the decisions that need
/// the metadata or the liveness view. Its events are methods, so that the append path allocates
/// nothing.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: none. Source:
/// `docs/internals/append-path.md`.
public final class RollCoordinator {
  private final PartitionId partition;
  private final WriterCore writer;
  private final SegmentRecord segment;
  private final NodeId self;
  private final RollPolicy policy;
  private final WriterRules rules;
  private final WriterHost host;
  private final RollEffects effects;

  /// The requested writer of the next segment, or null to let the planner choose.
  private @Nullable NodeId nextWriter;

  private @Nullable ReplicaExchange nextExchange;
  private boolean wasFilled;
  private boolean wasMetadataAnswering = true;

  public RollCoordinator(
      PartitionId partition,
      WriterCore writer,
      RollPolicy policy,
      WriterRules rules,
      WriterHost host,
      RollEffects effects) {
    this.partition = partition;
    this.writer = writer;
    this.policy = policy;
    this.rules = rules;
    this.host = host;
    this.effects = effects;
    segment = writer.segment();
    self = segment.writer().node();
    extendGraceIfNeeded();
  }

  /// Stays in force if the topic changes back, because stubs may still be on their way.
  private void extendGraceIfNeeded() {
    if (policy.hasStoreTransit()) {
      writer.extendRollGrace();
    }
  }

  /// Whether the segment was rolled for its size, so that its successor is likely to be busy.
  public boolean wasFilled() {
    return wasFilled;
  }

  /// Whether the segment is open and too large to accept another append.
  public boolean isOverfull() {
    return isOpen() && policy.isOverfull(host.sizeBytes());
  }

  /// Whether the local replica or the applied metadata shows that the segment is being sealed.
  public boolean isSuperseded() {
    SegmentRecord last = host.lastSegment();
    return host.isFenced()
        || !last.id().equals(segment.id())
        || !(last.state() instanceof SegmentState.Open);
  }

  boolean isOpen() {
    return writer.state() == WriterState.OPEN;
  }

  // ---- starting a roll

  /// Advances the writer's clock, and retries a roll that was due when no successor had a place.
  public void tick(long nowNanos) {
    updateMetadataStatus();
    effects.step(new WriterEvent.Tick(nowNanos));
    rollIfDue(nowNanos);
  }

  private void updateMetadataStatus() {
    boolean isAnswering = host.isMetadataAnswering();
    if (isAnswering != wasMetadataAnswering) {
      wasMetadataAnswering = isAnswering;
      effects.step(new WriterEvent.MetadataAnswers(isAnswering));
    }
  }

  /// Notes an event of a follower on its way to the writer.
  public void followerReported(WriterEvent event) {
    switch (event) {
      case WriterEvent.DurableEnd at -> policy.restarted().durable(at.replica(), at.endOffset());
      case WriterEvent.ReplicaRejoined at ->
          policy
              .restarted()
              .rejoined(at.replica(), at.endOffset(), at.doubtEnd(), writer.endOffset());
      default -> {}
    }
  }

  /// Starts a roll that the node asks for, if the successor has a place.
  ///
  /// @param to the writer of the next segment, or null to let the planner choose
  /// @param exchange a replica to move while the writer stays, or null
  public void rollRequested(
      String reason, @Nullable NodeId to, @Nullable ReplicaExchange exchange) {
    if (writer.state() == WriterState.PROPOSED) {
      return; // A repeated proposal must name the writer that was announced.
    }
    nextWriter = to;
    nextExchange = exchange;
    // The writer learns of an outage only at a tick, and a single replica has no ticks.
    if (isOpen() && host.isMetadataAnswering() && place(segment.replicas()) != null) {
      roll(reason);
    }
  }

  public void settingsChanged(PartitionSettings settings, long nowNanos) {
    policy.settingsChanged(settings);
    extendGraceIfNeeded();
    if (policy.hasRecords()) {
      effects.startAgeTimer(policy.ageRemainingNanos(nowNanos));
    }
  }

  public void ageTimerExpired(long nowNanos) {
    if (isOpen() && mayRoll(nowNanos)) {
      roll(RollPolicy.Reason.AGE);
    }
    if (isOpen() || writer.state() == WriterState.DRAINING) {
      // The roll could not start, or may still be cancelled by a metadata outage.
      effects.startAgeTimer(policy.retryNanos());
    }
  }

  /// Rolls a segment that acknowledges before the sync, if the topic no longer asks for that.
  public void syncedSegmentWanted(long nowNanos) {
    if (isOpen() && host.isSyncedLater() && !policy.isSyncedLater() && mayRoll(nowNanos)) {
      roll(RollPolicy.Reason.DURABILITY);
    }
  }

  /// The writer has handled an append for which the store had space.
  void appended(long nowNanos) {
    policy.spaceReserved();
    if (writer.endOffset() > segment.baseOffset() && policy.recordWritten(nowNanos)) {
      effects.startAgeTimer(policy.ageRemainingNanos(nowNanos));
    }
    rollIfDue(nowNanos);
  }

  void rollIfOverfull(long nowNanos) {
    if (isOverfull() && mayRoll(nowNanos)) {
      wasFilled = true;
      roll(RollPolicy.Reason.SIZE);
    }
  }

  /// Leaves a disk that stays full, if enough other nodes can acknowledge without it. Otherwise
  /// appends that are refused at once here would time out there. A segment with a single replica
  /// takes two rolls: the first adds a replica, and the second moves the writer to it.
  void spaceRefused(long nowNanos) {
    boolean hasTimedOut = policy.spaceRefused(nowNanos);
    LivenessView view = host.livenessView();
    if (view == null
        || !host.isMetadataAnswering()
        || !(hasTimedOut || view.isExcluded(self))
        || !new SuccessorPlanner(view).isPossibleWithout(partition, self)) {
      return;
    }
    forgetRequest();
    NextSegment next = place(segment.replicas());
    if (next != null
        && nodes(next.replicas()).stream()
            .anyMatch(node -> !node.equals(self) && !view.isExcluded(node))) {
      roll(RollPolicy.Reason.DISK_FULL);
    }
  }

  /// The store accepts no more appends to the segment.
  void reservationFailed() {
    effects.step(isSuperseded() ? new WriterEvent.Fenced() : new WriterEvent.StoreFailed());
  }

  private void rollIfDue(long nowNanos) {
    if (!isOpen()) {
      return;
    }
    long records = writer.endOffset() - segment.baseOffset();
    RollPolicy.Reason reason = policy.due(host.sizeBytes(), records, host.isSyncedLater());
    if (reason == null && writer.isOutcomeListFull()) {
      reason = RollPolicy.Reason.OUTCOMES;
    }
    if (reason == null || !mayRoll(nowNanos)) {
      return;
    }
    if (reason != RollPolicy.Reason.REPLICA_IN_DOUBT) {
      wasFilled = reason == RollPolicy.Reason.SIZE;
      if (policy.isWriterRotated()) {
        LivenessView view = host.livenessView();
        nextWriter = view == null ? null : WriterTurn.after(view, partition, self);
        effects.announceNextWriter(nextWriter);
      }
    }
    roll(reason);
  }

  /// Whether a roll of the open segment can complete. If it cannot, the segment stays open.
  private boolean mayRoll(long nowNanos) {
    if (!host.isMetadataAnswering()) {
      return false;
    }
    if (segment.replicas().size() == 1) {
      return true;
    }
    forgetRequest();
    if (policy.isBackingOff(nowNanos)) {
      return false;
    }
    boolean hasPlace = place(segment.replicas()) != null;
    if (!hasPlace) {
      policy.backOff(nowNanos);
    }
    return hasPlace;
  }

  /// The target of a requested roll that did not happen does not bind a later roll.
  private void forgetRequest() {
    nextWriter = null;
    nextExchange = null;
  }

  private void roll(RollPolicy.Reason reason) {
    roll(reason.name());
  }

  private void roll(String reason) {
    // Until the next tick the writer would ignore the request, if the metadata has just returned.
    updateMetadataStatus();
    effects.step(new WriterEvent.RollRequested(reason));
  }

  /// Returns the placement of the next segment, or null when it cannot be opened now.
  private @Nullable NextSegment place(List<ReplicaId> holders) {
    LivenessView view = host.livenessView();
    if (view == null) {
      return null;
    }
    List<NodeId> excluded = new ArrayList<>(nodes(writer.idle()));
    if (policy.isDiskFull()) {
      excluded.add(self);
    }
    SuccessorPlanner planner =
        new SuccessorPlanner(view.sparing(nodes(writer.laggards())).withExcluded(excluded));
    NextPlacement next;
    if (nextWriter != null) {
      next = planner.onHandOver(partition, nextWriter);
    } else if (nextExchange != null) {
      next = planner.onExchange(partition, nextExchange.from(), nextExchange.to());
    } else {
      next = planner.onRoll(partition, holders);
    }
    return next instanceof NextSegment placed ? placed : null;
  }

  private static List<NodeId> nodes(List<ReplicaId> replicas) {
    return replicas.stream().map(ReplicaId::node).toList();
  }

  // ---- the proposal and its outcome

  /// Handles [WriterEffects#proposeSealAndOpen]. A sealed segment always has one synced replica,
  /// even if its records were acknowledged before the sync.
  public void readyToPropose() {
    if (host.isSyncedLater()) {
      effects.syncSegment();
    } else {
      propose();
    }
  }

  public void segmentSynced() {
    if (writer.state() == WriterState.PROPOSED) {
      propose();
    }
  }

  private void propose() {
    NextSegment next = place(writer.finalReplicas());
    if (next == null) {
      // The writer cannot go back to the open segment, so the successor keeps its replicas.
      next = new NextSegment(segment.writer(), true, segment.replicas(), segment.ackQuorum());
    }
    deprioritize(writer.laggards());
    if (!next.writer().node().equals(self)) {
      effects.announceNextWriter(next.writer().node());
    }
    List<ReplicaId> holders = rules.finalReplicas(writer);
    deprioritize(passedOver(next.writer().node(), holders));
    MetadataCommand.SealAndOpenItem item =
        next.item(partition, segment.id(), 0, writer.endOffset(), host.digest(), false, holders);
    effects.propose(new MetadataCommand.SealAndOpen(List.of(item)));
  }

  /// The replicas that rank before the next writer in the partition's assignment but did not catch
  /// up. Unless they are deprioritized, repair asks for the same roll again at once.
  private List<ReplicaId> passedOver(NodeId next, List<ReplicaId> holders) {
    LivenessView view = host.livenessView();
    PartitionRecord record = view == null ? null : view.metadata().partition(partition);
    if (record == null) {
      return List.of();
    }
    ReplicaAssignment assignment = record.assignment();
    return segment.replicas().stream()
        .filter(replica -> assignment.rank(replica.node()) < assignment.rank(next))
        .filter(replica -> !holders.contains(replica))
        .toList();
  }

  /// Takes the answer to a proposal, after this node has applied it.
  ///
  /// @param events what the proposal changed; empty when it was refused or timed out
  /// @param refusal null unless the proposal was refused
  public void proposalAnswered(List<MetadataEvent> events, @Nullable Refusal refusal) {
    SegmentRecord next = successorIn(events);
    if (next != null) {
      opened(next);
    } else if (refusal != null && refusal.reason() == Refusal.Reason.CONFLICT) {
      effects.step(new WriterEvent.RollRefused());
    } else {
      // Other refusals prove nothing. An earlier proposal may have been applied without an answer,
      // a node of the successor may have just left, or the metadata log may be overloaded.
      effects.step(new WriterEvent.RollUnknown());
    }
  }

  private @Nullable SegmentRecord successorIn(List<MetadataEvent> events) {
    for (MetadataEvent event : events) {
      if (event instanceof MetadataEvent.SegmentsSealedAndOpened sealed) {
        for (MetadataEvent.SealedAndOpened item : sealed.applied()) {
          if (item.segment().equals(segment.id())) {
            return item.next();
          }
        }
      }
    }
    return null;
  }

  /// Looks up the outcome of an unanswered proposal in the applied metadata. The shell calls this
  /// [RollLimits#retryNanos] after [WriterEffects#readRollOutcome].
  public void checkOutcome() {
    SegmentRecord last = host.lastSegment();
    boolean isUnsealed = last.id().equals(segment.id());
    if (isUnsealed && last.state() instanceof SegmentState.Open) {
      effects.step(new WriterEvent.RollPending());
    } else if (!isUnsealed
        && last.writer().equals(segment.writer())
        && last.baseOffset() == writer.endOffset()) {
      opened(last);
    } else {
      effects.step(new WriterEvent.RollRefused());
    }
  }

  private void opened(SegmentRecord next) {
    boolean wasProposed = writer.state() == WriterState.PROPOSED;
    effects.step(new WriterEvent.NextOpened(next.id()));
    if (wasProposed && writer.state() == WriterState.SEALED) {
      effects.sealed(next);
    }
  }

  // ---- resigning

  /// Handles [WriterEffects#quorumStalled].
  public void quorumStalled() {
    List<ReplicaId> idle = writer.idle();
    LivenessView view = host.livenessView();
    if (!idle.isEmpty()
        && view != null
        && !isSuperseded()
        && host.isMetadataAnswering()
        && SealTriggers.isQuorumElsewhere(view, partition, idle)) {
      effects.resigning(idle);
      deprioritize(idle);
      effects.step(new WriterEvent.Resign("replicas " + idle + " are not acknowledging writes"));
    }
  }

  /// Temporarily deprioritizes these replicas' nodes. Otherwise the next placement would choose
  /// them again. A node that is down is left alone, so that it is used as soon as it returns.
  private void deprioritize(List<ReplicaId> replicas) {
    LivenessView view = host.livenessView();
    for (ReplicaId replica : replicas) {
      if (view != null && view.isLive(replica.node())) {
        effects.deprioritize(replica, writer.idle().contains(replica));
      }
    }
  }
}
