package io.floe.simulation.cluster;

import io.floe.consensus.placement.BalancePlan;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.RepairJob;
import io.floe.consensus.placement.RepairPlan;
import io.floe.consensus.placement.RollWanted;
import io.floe.consensus.replication.core.repair.RepairEvent;
import io.floe.consensus.replication.core.replica.ReplicaDisposition;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.core.replica.ReplicaState;
import io.floe.consensus.replication.core.replica.SegmentKnowledge;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A simulated node's part of what the real planners want copied, removed and rolled, and the care
/// for its own copies: the simulator's `Repairer`.
final class NodeRepairs {
  private final SimulatedHost node;
  private final Map<SegmentId, RepairShell> repairs = new TreeMap<>();
  private int removalsUnderWay;

  /// The state on which this process last offered each copy. A node keeps the copy until it
  /// changes.
  private final Map<SegmentId, SegmentState.Sealed> offers = new TreeMap<>();

  /// Of which the planners wanted nothing here. They would say the same again.
  private @Nullable LivenessView settled;

  NodeRepairs(SimulatedHost node) {
    this.node = node;
  }

  /// The process ends.
  void forget() {
    repairs.clear();
    offers.clear();
    removalsUnderWay = 0;
    settled = null;
  }

  Collection<RepairShell> all() {
    return repairs.values();
  }

  boolean isEmpty() {
    return repairs.isEmpty();
  }

  @Nullable RepairShell get(SegmentId segment) {
    return repairs.get(segment);
  }

  void forget(RepairShell repair) {
    repairs.remove(repair.segment.id(), repair);
  }

  void offered(SegmentId segment, SegmentState.Sealed seen) {
    offers.put(segment, seen);
  }

  void plan() {
    for (TopicRecord topic : node.metadata().topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        for (SegmentRecord segment : partition.chain()) {
          if (segment.state() instanceof SegmentState.Sealed sealed
              && !repairs.containsKey(segment.id())) {
            look(new PartitionId(topic.id(), partition.index()), segment, sealed);
          }
        }
      }
    }
    LivenessView now = node.livenessView().now();
    if (!repairs.isEmpty() || !Objects.equals(now, settled)) {
      plan(now);
    }
  }

  private void plan(LivenessView now) {
    RepairPlan plan =
        RepairPlan.plan(now, RepairPlan.Bounds.DEFAULT, repairs::containsKey).of(node.nodeId());
    boolean isDraining = now.metadata().nodes().stream().anyMatch(NodeRecord::isDraining);
    List<BalancePlan.Move> moves =
        isDraining
            ? BalancePlan.plan(now, BalancePlan.Settings.AUTOMATIC).of(node.nodeId())
            : List.of();
    boolean isSettled =
        repairs.isEmpty()
            && plan.copies().isEmpty()
            && plan.removals().isEmpty()
            && plan.rolls().isEmpty()
            && moves.isEmpty();
    settled = isSettled ? now : null;
    plan.copies().forEach(this::copy);
    remove(plan.removals());
    for (RollWanted roll : plan.rolls()) {
      roll(roll.partition(), roll.segment(), roll.why().toString(), null);
    }
    for (BalancePlan.Move move : moves) {
      NodeId writer = move.next().writer().node();
      roll(move.partition(), move.segment(), move.reason().toString(), writer);
    }
  }

  private void roll(PartitionId pid, SegmentId segment, String reason, @Nullable NodeId to) {
    WriterShell writer = node.writer(pid);
    if (writer != null && writer.segment.id().equals(segment)) {
      writer.roll(reason, to);
    }
  }

  /// Whether the copy here is what the metadata says.
  private void look(PartitionId pid, SegmentRecord segment, SegmentState.Sealed sealed) {
    ReplicaFile file = node.store().file(segment.id());
    if (sealed.replicas().contains(node.replica())) {
      boolean isWhole = file != null && file.isSealed() && file.bad.isEmpty();
      if (!isWhole && !isFinishing(segment.id())) {
        complete(pid, segment, sealed);
      }
    } else if ((file != null || node.replicaShell(segment.id()) != null)
        && ReplicaDisposition.isSuperfluous(sealed, node.replica(), node.replicationFactor(pid))) {
      dropUnlisted(pid, segment.id());
    }
  }

  /// Whether the store is about to write the footer of a copy. It may have left the list meanwhile.
  private boolean isFinishing(SegmentId segment) {
    ReplicaShell copy = node.replicaShell(segment);
    return node.isFinishing(segment)
        || (copy != null && copy.core.state() == ReplicaState.FINISHING);
  }

  private void complete(PartitionId pid, SegmentRecord segment, SegmentState.Sealed sealed) {
    List<NodeId> sources = sources(sealed.replicas());
    if (!sources.isEmpty()) {
      begin(pid, segment, sealed, null, sources);
    }
  }

  /// Nodes that a copy can be read from now.
  List<NodeId> sources(List<ReplicaId> listed) {
    LivenessView now = node.livenessView().now();
    List<NodeId> sources = new ArrayList<>();
    for (ReplicaId replica : listed) {
      if (!replica.equals(node.replica()) && now.isGood(replica)) {
        sources.add(replica.node());
      }
    }
    return sources;
  }

  private void copy(RepairJob job) {
    if (SegmentKnowledge.of(node.metadata(), job.partition(), job.segment())
            instanceof SegmentKnowledge.IsSealed known
        && !isFinishing(job.segment())) {
      begin(
          job.partition(),
          known.segment(),
          known.sealed(),
          job.remove(),
          job.sources().stream().map(ReplicaId::node).toList());
    }
  }

  private void remove(List<RepairPlan.Removal> removals) {
    if (removalsUnderWay == 0) {
      for (RepairPlan.Removal removal : removals) {
        removalsUnderWay++;
        node.submit(removal.command(), decision -> removalsUnderWay--);
      }
    }
  }

  private void begin(
      PartitionId pid,
      SegmentRecord segment,
      SegmentState.Sealed sealed,
      @Nullable ReplicaId replaced,
      List<NodeId> sources) {
    SegmentDescription description = SegmentDescription.of(pid, segment);
    ClusterStore store = node.store();
    ReplicaFile file = store.file(segment.id());
    ReplicaShell copy = node.takeReplica(segment.id());
    ReplicaStart start = ReplicaStart.absent(description);
    boolean isBad = file != null && (!file.bad.isEmpty() || !file.damaged.isEmpty());
    if (file != null && file.isSealed() && !isBad) {
      // Complete, but not listed: it was about to propose itself in a former life.
      start =
          new ReplicaStart(
              true,
              true,
              file.syncedEnd(),
              file.digestOf(file.synced),
              file.syncedEnd(),
              List.of(),
              List.of(),
              0);
    } else if (copy != null && file != null && !isBad) {
      start = copy.status();
      store.rewriteFrom(file, start.durableEnd());
    } else {
      store.files.remove(segment.id());
    }
    RepairShell repair = new RepairShell(node, description, start, sealed, replaced, null);
    repair.wasDamaged = isBad;
    repairs.put(segment.id(), repair);
    repair.step(new RepairEvent.Begin(sources));
  }

  /// Copies the output of a pending rewrite, as if the metadata listed this store for it.
  void pull(PartitionId pid, SegmentRecord output, RepairShell.Pull pull) {
    SegmentDescription description = SegmentDescription.of(pid, output);
    RepairShell repair =
        new RepairShell(
            node,
            description,
            ReplicaStart.absent(description),
            (SegmentState.Sealed) output.state(),
            null,
            pull);
    repairs.put(output.id(), repair);
    repair.step(new RepairEvent.Begin(List.of(pull.source())));
  }

  /// Deletes a copy that nobody lists, once the newest metadata says so too.
  private void dropUnlisted(PartitionId pid, SegmentId segment) {
    node.readMetadata(
        () -> {
          if (!repairs.containsKey(segment)
              && SegmentKnowledge.of(node.metadata(), pid, segment)
                  instanceof SegmentKnowledge.IsSealed known
              && !known.sealed().equals(offers.get(segment))
              && !known.sealed().replicas().contains(node.replica())) {
            var _ = node.takeReplica(segment);
            node.store().delete(segment);
          }
        });
  }
}
