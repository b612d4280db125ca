package io.floe.simulation;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.core.lifecycle.RollEffects;
import io.floe.consensus.replication.core.lifecycle.WriterHost;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Connects the [RollCoordinator] of one writer to a [SimulatedNode].
final class NodeRolls implements WriterHost, RollEffects {
  private final SimulatedNode node;
  private final World<Fault> world;
  private final SimulatedMetadata metadata;
  private final SimulatedDisk disk;
  private final History history;
  private final @Nullable PlantedBug bug;
  private final WriterCore proposer;

  NodeRolls(SimulatedNode node, WriterCore proposer) {
    this.node = node;
    world = node.world;
    metadata = node.metadata;
    disk = node.disk;
    history = node.history;
    bug = node.bug;
    this.proposer = proposer;
  }

  @Override
  public LivenessView livenessView() {
    return LivenessView.of(metadata.state(), List.of(SimulatedNode.ID));
  }

  @Override
  public boolean isMetadataAnswering() {
    return true;
  }

  @Override
  public SegmentRecord lastSegment() {
    return node.last();
  }

  @Override
  public long sizeBytes() {
    return 0;
  }

  @Override
  public long digest() {
    return 0;
  }

  @Override
  public boolean isFenced() {
    return false;
  }

  @Override
  public boolean isSyncedLater() {
    return false;
  }

  @Override
  public void step(WriterEvent event) {
    if (event instanceof WriterEvent.RollRefused) {
      world.count(Fault.ROLL_REFUSED);
    }
    node.step(event);
  }

  @Override
  public void propose(MetadataCommand.SealAndOpen command) {
    SegmentRecord segment = proposer.segment();
    history.proposed(segment.id());
    node.submit(command, this::answered);
    if (bug == PlantedBug.WRITES_BEFORE_THE_ROLL_COMMITS) {
      SegmentId nextId = new SegmentId(metadata.state().nextSegmentId());
      SegmentRecord guess =
          SimulatedNode.changed(segment, nextId, segment.epoch(), proposer.endOffset());
      world.after(
          1,
          node.inThisLife(
              () -> {
                if (node.isProposed(proposer)) {
                  step(new WriterEvent.NextOpened(nextId));
                  sealed(guess);
                }
              }));
    }
  }

  private void answered(@Nullable Decision decision) {
    if (!node.isProposed(proposer)) {
      return;
    }
    switch (decision) {
      case null -> timedOut();
      case Decision.Accepted accepted -> node.rolls().proposalAnswered(accepted.events(), null);
      case Decision.Refused refused -> node.rolls().proposalAnswered(List.of(), refused.refusal());
    }
  }

  private void timedOut() {
    world.count(Fault.ROLL_OUTCOME_UNKNOWN);
    if (bug == PlantedBug.APPEND_AFTER_PROPOSED_ROLL) {
      SegmentRecord resumed = SimulatedNode.withBase(proposer.segment(), proposer.endOffset());
      ProducerState producers = ProducerState.decode(proposer.encodeProducers());
      node.run(new WriterCore(resumed, producers, SimulatedNode.SETTINGS, node::trace));
    } else {
      node.rolls().proposalAnswered(List.of(), null);
    }
  }

  @Override
  public void sealed(SegmentRecord next) {
    if (proposer.segment().baseOffset() < proposer.endOffset()) {
      disk.seal(proposer.segment().id(), proposer.endOffset());
    }
    node.begin(proposer.successor(next), proposer.encodeProducers());
    node.giveHandedOver();
  }

  // One replica that syncs every append has no timers, followers or other writers.

  @Override
  public void startAgeTimer(long delayNanos) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void syncSegment() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void announceNextWriter(@Nullable NodeId next) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void deprioritize(ReplicaId replica, boolean isExcluded) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void resigning(List<ReplicaId> idle) {
    throw new UnsupportedOperationException();
  }
}
