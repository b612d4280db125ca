package io.floe.simulation.cluster.replica;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.replication.core.lifecycle.ReplicaExchange;
import io.floe.consensus.replication.core.repair.CopyPacer;
import io.floe.consensus.replication.core.repair.RepairEvent;
import io.floe.consensus.replication.core.repair.RepairScheduler;
import io.floe.consensus.replication.core.repair.SchedulerEvent;
import io.floe.consensus.replication.core.repair.SchedulerEvent.Verification;
import io.floe.consensus.replication.core.repair.SchedulerHost;
import io.floe.consensus.replication.core.repair.SourcePacer;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.core.replica.ReplicaState;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterOutcome;
import io.floe.simulation.cluster.bug.BuggySchedulerRules;
import io.floe.simulation.cluster.compaction.CompactorShell;
import io.floe.simulation.cluster.disk.ClusterStore;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.writer.WriterShell;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The simulator's shell of a [RepairScheduler] and its pacers, for one incarnation of a node. It
/// also stands in for the scrubber.
public final class SchedulerShell implements SchedulerHost {
  /// The scheduler's clock runs this much faster: a failed repair backs off for 40 ms, not 10 s.
  private static final long SPEED_UP = 250;

  /// A segment takes about 10 ms.
  private static final long REPAIR_BYTES_PER_SECOND = 300_000;

  private static final long VERIFY_NANOS_MAX = 10 * World.MILLISECOND;

  final CopyPacer copyPacer;
  public final SourcePacer sourcePacer;
  private final SimulatedHost node;
  private final RepairScheduler core;

  /// The scheduler's repairs, and the pulls of rewrite outputs.
  private final Map<SegmentId, RepairShell> repairs = new TreeMap<>();

  /// Incomplete replicas that the scheduler knows of. It must not need a second report.
  private Set<SegmentId> reported = new TreeSet<>();

  public SchedulerShell(SimulatedHost node) {
    this.node = node;
    copyPacer = new CopyPacer(REPAIR_BYTES_PER_SECOND, node.world.nowNanos());
    sourcePacer = new SourcePacer(node.nodeId(), node.world.nowNanos());
    core =
        new RepairScheduler(
            node.replica(), node.metadata(), clockNanos(), new BuggySchedulerRules(node.bug), this);
  }

  private long clockNanos() {
    return node.world.nowNanos() * (node.hasProductionSettings() ? 1 : SPEED_UP);
  }

  private void step(SchedulerEvent event) {
    core.step(event);
    core.checkState();
  }

  public Collection<RepairShell> all() {
    return repairs.values();
  }

  public @Nullable RepairShell get(SegmentId segment) {
    return repairs.get(segment);
  }

  public void applied(MetadataEvent event) {
    step(new SchedulerEvent.Applied(node.metadata(), List.of(event), clockNanos()));
  }

  void wanted(SegmentId segment) {
    step(new SchedulerEvent.Wanted(segment));
  }

  public void tick() {
    if (!node.hasProductionSettings()) {
      scrub(); // A real node takes a week for it.
    }
    step(new SchedulerEvent.Tick(node.livenessView().now(), !node.store().isFull(), clockNanos()));
    step(new SchedulerEvent.TickEnded(clockNanos()));
  }

  /// Reports each listed replica that is short, damaged or missing, once.
  private void scrub() {
    Set<SegmentId> incomplete = new TreeSet<>();
    for (TopicRecord topic : node.metadata().topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        for (SegmentRecord segment : partition.chain()) {
          if (segment.state() instanceof SegmentState.Sealed sealed
              && sealed.replicas().contains(node.replica())
              && !isIntact(segment.id())
              && !isFinishing(segment.id())) {
            incomplete.add(segment.id());
          }
        }
      }
    }
    incomplete.stream().filter(segment -> !reported.contains(segment)).forEach(this::wanted);
    reported = incomplete;
  }

  private boolean isIntact(SegmentId segment) {
    ReplicaFile file = node.store().file(segment);
    return file != null && file.isSealed() && file.bad.isEmpty();
  }

  /// Whether the store is about to write the footer of a replica.
  private boolean isFinishing(SegmentId segment) {
    ReplicaShell replica = node.replicaShell(segment);
    return node.isFinishing(segment)
        || (replica != null && replica.core.state() == ReplicaState.FINISHING);
  }

  void installed(SegmentId segment) {
    reported.remove(segment);
    step(new SchedulerEvent.Installed(segment));
  }

  void repairEnded(RepairShell repair, boolean isListed) {
    SegmentId segment = repair.segment.id();
    if (repairs.remove(segment, repair)) {
      step(
          new SchedulerEvent.RepairEnded(
              segment, isListed, node.livenessView().now(), clockNanos()));
    }
  }

  /// Copies the output of a pending rewrite, as if the metadata listed this store for it.
  public void pull(PartitionId partition, SegmentRecord output, RepairShell.Pull pull) {
    SegmentDescription description = SegmentDescription.of(partition, output);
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

  void pullEnded(RepairShell pull) {
    repairs.remove(pull.segment.id(), pull);
  }

  @Override
  public boolean isConnected(NodeId peer) {
    return node.livenessView().heard().contains(peer);
  }

  /// A simulated repair writes the replica's own file, so it also waits for a footer.
  @Override
  public boolean reserve(SegmentId segment) {
    CompactorShell compactor = node.compactor();
    return !repairs.containsKey(segment)
        && !isFinishing(segment)
        && (compactor == null || !compactor.hasPulled(segment));
  }

  @Override
  public void beginRepair(Repair repair) {
    SegmentId id = repair.segment().id();
    SegmentDescription description = SegmentDescription.of(repair.partition(), repair.segment());
    ClusterStore store = node.store();
    ReplicaFile file = store.file(id);
    ReplicaShell replica = node.takeReplica(id);
    ReplicaStart start = ReplicaStart.absent(description);
    boolean isBad = file != null && (!file.bad.isEmpty() || !file.damaged.isEmpty());
    if (file != null && file.isSealed() && !isBad) {
      // Complete, but not listed: an earlier repair was about to propose it.
      long end = file.syncedEnd();
      start =
          new ReplicaStart(
              true, true, end, file.digestOf(file.synced), end, List.of(), List.of(), 0);
    } else if (replica != null && file != null && !isBad) {
      start = replica.status();
      store.rewriteFrom(file, start.durableEnd());
    } else {
      store.files.remove(id);
    }
    RepairShell shell =
        new RepairShell(node, description, start, repair.sealed(), repair.replaced(), null);
    shell.wasDamaged = isBad;
    repairs.put(id, shell);
    shell.step(new RepairEvent.Begin(repair.sources()));
  }

  @Override
  public void segmentChanged(SegmentId segment) {
    Objects.requireNonNull(repairs.get(segment)).stateApplied();
  }

  @Override
  public void verify(SegmentId segment) {
    node.world.soon(
        VERIFY_NANOS_MAX,
        node.inThisLife(
            () ->
                step(
                    new SchedulerEvent.Verified(
                        verification(segment), node.livenessView().now(), clockNanos()))));
  }

  private Verification verification(SegmentId segment) {
    ReplicaFile file = node.store().file(segment);
    if (file == null || !file.isSealed()) {
      return new Verification.Unavailable();
    }
    return file.bad.isEmpty()
        ? new Verification.Intact(file.sealedEnd, file.digestOf(file.batches.size()))
        : new Verification.Damaged();
  }

  @Override
  public void proposeRemoval(MetadataCommand.ReplaceReplica removal, boolean isSurplus) {
    if (isSurplus) {
      ClusterHistory.check(
          isIntact(removal.segment()),
          "I14 NoCommittedLost",
          "%s has no intact replica and proposes %s",
          node,
          removal);
      node.history.outcome(ClusterOutcome.SURPLUS_REPLICA_VERIFIED);
    }
    node.metadataClient.submit(removal, _ -> step(new SchedulerEvent.RemovalEnded(isSurplus)));
  }

  @Override
  public void roll(PartitionId partition, SegmentId segment, String reason, @Nullable NodeId to) {
    toWriter(partition, segment, writer -> writer.roll(reason, to));
  }

  @Override
  public void exchange(
      PartitionId partition, SegmentId segment, String reason, NodeId from, NodeId to) {
    toWriter(
        partition, segment, writer -> writer.roll(reason, null, new ReplicaExchange(from, to)));
  }

  private void toWriter(PartitionId partition, SegmentId segment, Consumer<WriterShell> action) {
    node.later(
        () -> {
          WriterShell writer = node.writer(partition);
          if (writer != null && writer.segment.id().equals(segment)) {
            action.accept(writer);
          }
        });
  }
}
