package io.floe.simulation.cluster;

import io.floe.consensus.placement.ArmedSeals;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.SealTrigger;
import io.floe.consensus.placement.SealTriggers;
import io.floe.consensus.replication.core.replica.SegmentKnowledge;
import io.floe.consensus.replication.core.sealer.SealerEvent;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.simulation.World;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The seals on failure that a simulated node works on, begun as the real planners say: the
/// simulator's `SealOffice`.
final class NodeSeals {
  private static final SealTriggers.Settings TIMEOUT =
      new SealTriggers.Settings(40 * World.MILLISECOND, 60 * World.MILLISECOND);

  /// Of sealers that always pre-empt each other.
  private static final SealTriggers.Settings NO_PATIENCE = new SealTriggers.Settings(1, 1);

  private final ClusterNode node;
  private final SimulatedDetectors livenessView;
  private final Map<SegmentId, SealerShell> sealers = new TreeMap<>();
  private ArmedSeals armed;

  NodeSeals(ClusterNode node, SimulatedDetectors livenessView) {
    this.node = node;
    this.livenessView = livenessView;
    armed = arm(node);
  }

  private static ArmedSeals arm(ClusterNode node) {
    return new ArmedSeals(
        node.nodeId(), node.bug == ClusterBug.SEALERS_PREEMPT_EACH_OTHER ? NO_PATIENCE : TIMEOUT);
  }

  /// The process ends.
  void forget() {
    sealers.clear();
    armed = arm(node);
  }

  Collection<SealerShell> all() {
    return sealers.values();
  }

  /// Whether nothing is sealed here, nor is about to be.
  boolean isEmpty() {
    return sealers.isEmpty() && armed.isEmpty();
  }

  boolean isAtWork(SealerShell sealer) {
    return sealers.get(sealer.segment.id()) == sealer;
  }

  void forget(SealerShell sealer) {
    sealers.remove(sealer.segment.id(), sealer);
  }

  void tell(SegmentId segment, SealerEvent event) {
    SealerShell sealer = sealers.get(segment);
    if (sealer != null) {
      sealer.step(event);
    }
  }

  /// The metadata that is applied here changed.
  void stateApplied(SegmentId segment) {
    SealerShell sealer = sealers.get(segment);
    if (sealer != null) {
      sealer.stateApplied();
    }
  }

  void tick(long nowNanos, long draw) {
    List.copyOf(sealers.values())
        .forEach(sealer -> sealer.step(new SealerEvent.Tick(nowNanos, draw)));
  }

  void plan() {
    for (SealerShell sealer : List.copyOf(sealers.values())) {
      sealer.step(new SealerEvent.Lost(livenessView.lostOf(sealer.segment.replicas())));
      sealer.step(new SealerEvent.Alive(livenessView.aliveStores()));
    }
    LivenessView now = livenessView.now();
    armed.plan(now, sealers::containsKey, node.world.nowNanos());
    beginDue(now);
    if (armed.isWaitingForOthers()) {
      livenessView.askHeard(
          (by, heard) -> {
            armed.told(by, heard);
            beginDue(livenessView.now());
          });
    }
  }

  private void beginDue(LivenessView now) {
    armed.takeDue(now, livenessView.heard(), node.world.nowNanos()).forEach(this::begin);
  }

  private void begin(SealTrigger trigger) {
    if (SegmentKnowledge.of(node.metadata(), trigger.partition(), trigger.segment())
            instanceof SegmentKnowledge.Unsealed known
        && attempt(known.segment()) == trigger.expectedAttempt()) {
      String reason = trigger.reason().toString();
      begin(SegmentDescription.of(trigger.partition(), known.segment()))
          .step(
              switch (trigger.reason()) {
                case SEALER_UNREACHABLE, SEALER_SLOW -> new SealerEvent.TakeOver(reason);
                case WRITER_UNREACHABLE, WRITER_RESTARTED, QUORUM_UNREACHABLE, SEAL_FORGOTTEN ->
                    new SealerEvent.Wanted(reason);
              });
    }
  }

  private static long attempt(SegmentRecord segment) {
    return segment.state() instanceof SegmentState.Sealing sealing ? sealing.attempt() : 0;
  }

  private SealerShell begin(SegmentDescription segment) {
    SealerShell sealer = new SealerShell(node, segment);
    sealers.put(segment.id(), sealer);
    armed.forget(segment.id());
    sealer.begin(livenessView.aliveStores(), livenessView.lostOf(segment.replicas()));
    return sealer;
  }

  /// A writer here ended, and perhaps nobody seals its segment.
  void writerEnded(SegmentDescription segment, String reason) {
    if (!sealers.containsKey(segment.id())
        && SegmentKnowledge.of(node.metadata(), segment.partition(), segment.id())
            instanceof SegmentKnowledge.Unsealed) {
      begin(segment).step(new SealerEvent.Wanted(reason));
    }
  }

  /// An operator gives up what the copies that are away may hold.
  void force(PartitionId id) {
    PartitionRecord partition = node.metadata().partition(id);
    if (partition == null) {
      return;
    }
    SegmentDescription segment = SegmentDescription.of(id, partition.last());
    if (node.isRecoverable(segment)) {
      return; // Nothing has to be given up.
    }
    node.world.tell(() -> node + ": an operator seals segment " + segment.id() + " by force");
    SealerShell known = sealers.get(segment.id());
    SealerShell sealer = known == null ? begin(segment) : known;
    sealer.isForced = true;
    sealer.step(new SealerEvent.ForceSeal(MetadataLimits.FORCED_JUMP_MIN));
  }
}
