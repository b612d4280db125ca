package io.floe.simulation.cluster;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSealItem;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.placement.SuccessorPlanner;
import io.floe.consensus.replication.core.replica.SegmentKnowledge;
import io.floe.consensus.replication.core.sealer.NextSegment;
import io.floe.consensus.replication.core.sealer.SealProposal;
import io.floe.consensus.replication.core.sealer.SealerCore;
import io.floe.consensus.replication.core.sealer.SealerEffects;
import io.floe.consensus.replication.core.sealer.SealerEvent;
import io.floe.consensus.replication.core.sealer.SealerSettings;
import io.floe.consensus.replication.core.sealer.SealerState;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentState;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterNetwork.Payload;
import java.util.List;

/// The simulator's shell of one [SealerCore].
final class SealerShell implements SealerEffects {
  private static final SealerSettings SETTINGS =
      new SealerSettings(
          20 * World.MILLISECOND,
          15 * World.MILLISECOND,
          80 * World.MILLISECOND,
          60 * World.MILLISECOND);

  private final ClusterNode node;
  private final World<ClusterFault> world;
  final SegmentDescription segment;
  final SealerCore core;

  /// Whether an operator gave up what cannot be had.
  boolean isForced;

  SealerShell(ClusterNode node, SegmentDescription segment) {
    this.node = node;
    this.segment = segment;
    world = node.world;
    core =
        new SealerCore(
            segment,
            node.nodeId(),
            SETTINGS,
            new BuggySealerRules(node.bug),
            (id, from, to, reason) ->
                world.tell(
                    () -> node + ": sealer of " + id + " " + from + " → " + to + ", " + reason));
  }

  /// Tells the core what this node knows, before it hears why it is there. Not by [#step], which
  /// ends the seals that others work on: this one may be about to take it over.
  void begin(List<ReplicaId> alive, List<ReplicaId> lost) {
    core.step(new SealerEvent.Alive(alive), this);
    core.step(new SealerEvent.Lost(lost), this);
    if (SegmentKnowledge.of(node.metadata(), segment.partition(), segment.id())
        instanceof SegmentKnowledge.Unsealed known) {
      core.step(
          new SealerEvent.StateApplied(known.segment().state(), node.metadata().version()), this);
    }
  }

  void step(SealerEvent event) {
    if (!node.seals().isAtWork(this)) {
      return;
    }
    boolean wasFound = core.foundEnd() >= 0;
    core.step(event, this);
    if (!wasFound && core.foundEnd() >= 0) {
      node.history.trace.decided(
          node.nodeId(), segment.id(), core.attempt(), core.foundEnd(), core.answered());
    }
    if (core.state() == SealerState.WATCHING && isOthers() && !isForced) {
      node.seals().forget(this); // Whether it makes progress is watched for all segments together.
    }
  }

  private boolean isOthers() {
    return SegmentKnowledge.of(node.metadata(), segment.partition(), segment.id())
            instanceof SegmentKnowledge.Unsealed known
        && known.segment().state() instanceof SegmentState.Sealing sealing
        && !sealing.sealer().equals(node.nodeId());
  }

  /// Tells the core what is applied here.
  void stateApplied() {
    switch (SegmentKnowledge.of(node.metadata(), segment.partition(), segment.id())) {
      case SegmentKnowledge.Unheard unheard -> {}
      case SegmentKnowledge.Unsealed unsealed -> stateApplied(unsealed.segment().state());
      case SegmentKnowledge.IsSealed sealed -> stateApplied(sealed.sealed());
      case SegmentKnowledge.Gone gone -> step(new SealerEvent.Gone());
    }
  }

  private void stateApplied(SegmentState state) {
    step(new SealerEvent.StateApplied(state, node.metadata().version()));
  }

  private void submit(MetadataCommand command) {
    node.submit(
        command,
        decision -> {
          if (decision == null) {
            world.count(ClusterFault.SEAL_OUTCOME_UNKNOWN);
            step(new SealerEvent.ProposalUnknown());
          } else if (decision instanceof Decision.Refused refused) {
            step(new SealerEvent.ProposalRefused(cause(refused.refusal())));
          } else {
            // Perhaps with this item left out; what is applied tells.
            readMetadata();
          }
        });
  }

  private static SealerEvent.Cause cause(Refusal refusal) {
    if (refusal.reason() != Refusal.Reason.UNKNOWN_NODE) {
      return SealerEvent.Cause.PRECONDITION;
    }
    return refusal.message().startsWith("final")
        ? SealerEvent.Cause.FINAL_REPLICAS
        : SealerEvent.Cause.NEXT;
  }

  @Override
  public void proposeBeginSeal(long expectedAttempt) {
    if (expectedAttempt > 0) {
      world.count(ClusterFault.SEALER_REPLACED);
    } else {
      world.count(ClusterFault.SEAL_BEGUN);
    }
    submit(
        new MetadataCommand.BeginSeals(
            node.nodeId(),
            List.of(new BeginSealItem(segment.partition(), segment.id(), expectedAttempt))));
  }

  @Override
  public void send(NodeId to, ReplicationMessage message) {
    if (message instanceof ReplicationMessage.Recover
        && segment.replicas().stream().noneMatch(replica -> replica.node().equals(to))) {
      world.count(ClusterFault.NEW_COPY_FOR_A_SEAL);
    }
    node.send(to.value(), message, Payload.NONE);
    if (node.bug == ClusterBug.RECOVERY_WRITE_OF_AN_OLDER_ATTEMPT
        && message instanceof ReplicationMessage.Recover recover) {
      node.sendLate(recover, to);
    }
  }

  @Override
  public void askPlacement(List<ReplicaId> complete) {
    // Without a place it is asked again.
    if (new SuccessorPlanner(node.livenessView().now()).onFailure(segment.partition(), complete)
        instanceof io.floe.consensus.placement.NextSegment placed) {
      NextSegment next = new NextSegment(placed.writer(), placed.replicas(), placed.ackQuorum());
      node.later(() -> step(new SealerEvent.Placed(next)));
    }
  }

  @Override
  public void proposeSealAndOpen(SealProposal proposal) {
    NextSegment next = proposal.next();
    SealAndOpenItem item =
        new SealAndOpenItem(
            segment.partition(),
            segment.id(),
            proposal.attempt(),
            proposal.endOffset(),
            proposal.digest(),
            false,
            proposal.finalReplicas(),
            false,
            next.writer(),
            next.replicas(),
            next.ackQuorum());
    submit(
        proposal.isForced()
            ? new MetadataCommand.ForceSeal(item, proposal.nextBase(), "simulated")
            : new MetadataCommand.SealAndOpen(List.of(item)));
  }

  @Override
  public void readMetadata() {
    node.readMetadata(this::stateApplied);
  }

  @Override
  public void countedShort(long endOffset, List<ReplicaId> inDoubt) {
    world.count(ClusterFault.SEAL_COUNTED_SHORT);
  }

  @Override
  public void blocked(String why) {
    world.count(ClusterFault.SEAL_WAITED_FOR_MORE);
    world.tell(() -> node + ": seal of " + segment.id() + " waits: " + why);
  }

  @Override
  public void done(boolean isOurs) {
    node.seals().forget(this);
  }
}
