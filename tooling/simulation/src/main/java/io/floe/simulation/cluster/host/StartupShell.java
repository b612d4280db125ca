package io.floe.simulation.cluster.host;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.ClusterId;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.node.NodeStartup;
import io.floe.consensus.replication.core.StartupRecovery;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.message.OffsetRange;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.WriterId;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.ClusterOutcome;
import io.floe.simulation.cluster.bug.BuggyNodeRules;
import io.floe.simulation.cluster.disk.ReplicaFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// The simulator's shell of a [NodeStartup], for one incarnation of a node. No fault that the
/// simulation injects may keep a node from starting, so a refused start breaks an invariant.
final class StartupShell implements NodeStartup.Effects {
  static final UUID CLUSTER_UUID = new UUID(1, Long.MIN_VALUE);
  private static final String CLUSTER_ID = ClusterId.of(CLUSTER_UUID);
  private static final long OPEN_NANOS_MAX = 2 * World.MILLISECOND;

  private final SimulatedHost node;
  private final World<ClusterFault> world;
  private final MetadataLog log;
  private final NodeStartup core;

  /// What the store's recovery found of each replica without a footer.
  private final Map<SegmentId, ReplicaStart> recovered = new TreeMap<>();

  /// Replicas of segments that the node's metadata did not know yet when the process started.
  private final List<SegmentId> unheard = new ArrayList<>();

  StartupShell(SimulatedHost node, MetadataLog log) {
    this.node = node;
    this.log = log;
    world = node.world;
    core = new NodeStartup(new BuggyNodeRules(node), this);
  }

  /// Recovers the store, then waits for the metadata.
  void start() {
    int id = node.nodeId().value();
    for (ReplicaFile file : List.copyOf(node.store().files.values())) {
      SegmentDescription segment = file.segment;
      if (!file.isSealed()) {
        ReplicaStart start = node.store().recover(file);
        if (!start.damaged().isEmpty()) {
          node.history.foundDamaged(segment);
        }
        if (!start.isWritable()) {
          node.history.foundUnwritable(segment, node.replica());
        }
        node.history.trace.recovered(id, file, start);
        recovered.put(segment.id(), start);
      }
      if (segment.id().value() >= node.metadata().nextSegmentId()) {
        unheard.add(segment.id());
      }
    }
    node.history.trace.started(node.replica(), node.metadata());
    catchUp();
  }

  private void catchUp() {
    String clusterId = log.firstIndex() == 0 ? CLUSTER_ID : log.newest().clusterId();
    node.metadataClient.readMetadata(
        () -> core.recovered(node.metadata(), clusterId, store()), this::catchUp);
  }

  private NodeStartup.Store store() {
    List<StartupRecovery.Recovered> found = new ArrayList<>();
    recovered.forEach(
        (segment, start) ->
            found.add(
                new StartupRecovery.Recovered(
                    segment,
                    start.durableEnd(),
                    start.digest(),
                    start.inDoubt().isEmpty()
                        ? new StartupRecovery.Offsets(0, 0)
                        : offsets(start.inDoubt().getFirst()),
                    start.damaged().stream().map(StartupShell::offsets).toList())));
    return new NodeStartup.Store(node.replica(), found, List.copyOf(node.store().files.keySet()));
  }

  private static StartupRecovery.Offsets offsets(OffsetRange range) {
    return new StartupRecovery.Offsets(range.from(), range.to());
  }

  void applied(MetadataState state) {
    core.applied(state);
  }

  @Override
  public void propose(MetadataCommand command) {
    node.metadataClient.proposeUntilAnswered(command, core::answered);
  }

  @Override
  public void openDataPlane(ProcessIncarnation incarnation) {
    NodeRecord self =
        new NodeRecord(
            node.nodeId(), node.store().incarnation(), incarnation, "node", 9092, node.rack);
    node.history.trace.registers(node.replica(), incarnation.value());
    world.soon(OPEN_NANOS_MAX, node.inThisLife(() -> core.opened(self)));
  }

  @Override
  public void report(String problem) {
    world.tell(() -> node + ": " + problem);
  }

  @Override
  public void serve(WriterId self, StartupRecovery plan) {
    count(plan.toSeal(), ClusterOutcome.SEALED_AT_STARTUP);
    count(plan.toFinish(), ClusterOutcome.FINISHED_AT_STARTUP);
    count(plan.toComplete(), ClusterOutcome.FOUND_INCOMPLETE_AT_STARTUP);
    count(plan.toDelete(), ClusterOutcome.DELETED_AT_STARTUP);
    plan.toComplete().forEach(_ -> world.count(ClusterFault.COPY_SHORT));
    plan.toDelete().forEach(node.store()::delete);
    unheard.retainAll(node.store().files.keySet());
    count(unheard, ClusterOutcome.UNHEARD_COPY_KEPT);
    recovered.keySet().retainAll(node.store().files.keySet());
    node.serve(self, recovered, plan);
  }

  private void count(List<?> items, ClusterOutcome outcome) {
    if (!items.isEmpty()) {
      node.history.outcome(outcome);
    }
  }

  @Override
  public void fail(String reason) {
    throw new BrokenInvariant("liveness", node + " cannot start: " + reason);
  }

  @Override
  public void rejoin(String reason) {
    throw new BrokenInvariant("I13 UncleanExcluded", node + " must rejoin: " + reason);
  }
}
