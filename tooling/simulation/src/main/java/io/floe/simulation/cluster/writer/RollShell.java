package io.floe.simulation.cluster.writer;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.core.WriterState;
import io.floe.consensus.replication.core.lifecycle.RollEffects;
import io.floe.consensus.replication.core.lifecycle.RollPolicy;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.bug.ClusterBug;
import io.floe.simulation.cluster.host.SimulatedHost;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Carries out the effects of a [WriterShell]'s [RollCoordinator].
final class RollShell implements RollEffects {
  private final WriterShell writer;
  private final SimulatedHost node;
  private final World<ClusterFault> world;
  private final SegmentDescription segment;

  RollShell(WriterShell writer) {
    this.writer = writer;
    node = writer.node;
    world = writer.world;
    segment = writer.segment;
  }

  @Override
  public void step(WriterEvent event) {
    WriterState before = writer.core.state();
    writer.events.step(event);
    switch (event) {
      case WriterEvent.RollRequested roll when writer.core.state() != before -> {
        world.count(ClusterFault.ROLL);
        writer.rollReason = roll.reason();
        writer.hasRollBegunWhileAway = node.isMetadataAway();
      }
      case WriterEvent.MetadataAnswers _
          when before == WriterState.DRAINING && writer.core.state() == WriterState.OPEN -> {
        world.count(ClusterFault.ROLL_CALLED_OFF);
        writer.rollReason = "";
      }
      case WriterEvent.RollRefused _ -> world.count(ClusterFault.ROLL_REFUSED);
      default -> {}
    }
  }

  @Override
  public void startAgeTimer(long delayNanos) {
    long timer = ++writer.ageTimer;
    world.after(
        delayNanos,
        writer.event(
            () -> {
              if (timer == writer.ageTimer) {
                writer.rolls.ageTimerExpired(world.nowNanos());
              }
            }));
  }

  @Override
  public void syncSegment() {
    node.store().settle(writer.file, writer.event(() -> writer.rolls.segmentSynced()));
  }

  @Override
  public void announceNextWriter(@Nullable NodeId next) {
    writer.authority.handingOver(next);
  }

  @Override
  public void propose(MetadataCommand.SealAndOpen command) {
    node.writing.rolls.add(command, this::answered);
  }

  /// A node applies an entry before its proposer gets the answer.
  private void answered(@Nullable Decision decision) {
    switch (decision) {
      case null -> writer.event(this::timedOut).run();
      case Decision.Refused refused -> writer.event(() -> refusedBy(refused.refusal())).run();
      case Decision.Accepted accepted ->
          node.metadataClient.readMetadata(
              writer.event(() -> writer.rolls.proposalAnswered(accepted.events(), null)),
              writer.event(this::timedOut));
    }
  }

  private void refusedBy(Refusal refusal) {
    writer.rolls.proposalAnswered(List.of(), refusal);
    if (refusal.reason() == Refusal.Reason.CONFLICT) {
      writer.countRace();
    }
  }

  private void timedOut() {
    world.count(ClusterFault.ROLL_OUTCOME_UNKNOWN);
    if (node.bug == ClusterBug.APPEND_AFTER_A_PROPOSED_ROLL) {
      writer.resume(
          node.writing.resumed(
              writer.record, writer.core.endOffset(), writer.core.encodeProducers()));
    } else {
      writer.rolls.proposalAnswered(List.of(), null);
    }
  }

  @Override
  public void sealed(SegmentRecord next) {
    node.later(() -> node.finish(segment.id(), next.baseOffset()));
    boolean hasMoved = !next.writer().equals(writer.record.writer());
    if (hasMoved) {
      world.count(ClusterFault.ROLL_MOVED);
    }
    switch (writer.rollReason) {
      case "SIZE" -> world.count(ClusterFault.ROLLED_BY_SIZE);
      case "RECORDS" -> world.count(ClusterFault.ROLLED_BY_RECORDS);
      case "AGE" -> world.count(ClusterFault.ROLLED_BY_AGE);
      default -> {}
    }
    if (hasMoved && writer.rollReason.equals(RollPolicy.Reason.DISK_FULL.name())) {
      world.count(ClusterFault.LEFT_A_FULL_DISK);
    }
  }

  @Override
  public void deprioritize(ReplicaId replica, boolean isExcluded) {
    node.livenessView().spare(List.of(replica), isExcluded ? List.of(replica) : List.of());
  }

  @Override
  public void resigning(List<ReplicaId> idle) {
    world.count(ClusterFault.WRITER_RESIGNED);
  }
}
