package io.floe.simulation.cluster.replica;

import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.node.ReplicaRouter;
import io.floe.consensus.replication.core.replica.ReplicaEvent;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.core.replica.ReplicaState;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.ClusterOutcome;
import io.floe.simulation.cluster.bug.BuggyNodeRules;
import io.floe.simulation.cluster.compaction.CompactorShell;
import io.floe.simulation.cluster.disk.ClusterStore;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.host.ClusterNetwork.Payload;
import io.floe.simulation.cluster.host.SimulatedHost;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;

/// The simulator's shell of a [ReplicaRouter], with the replicas that it runs, for one incarnation
/// of a node.
public final class RouterShell implements ReplicaRouter.Host {
  private final SimulatedHost node;
  private final ClusterStore store;
  public final ReplicaRouter core;
  final NavigableMap<SegmentId, ReplicaShell> replicas;

  /// What the store's recovery found of the replicas that have not started yet.
  private final Map<SegmentId, ReplicaStart> recovered;

  public RouterShell(
      SimulatedHost node,
      NavigableMap<SegmentId, ReplicaShell> replicas,
      Map<SegmentId, ReplicaStart> recovered) {
    this.node = node;
    this.replicas = replicas;
    this.recovered = recovered;
    store = node.store();
    core =
        new ReplicaRouter(
            node.replica(), node.writerId(), node.metadata(), new BuggyNodeRules(node), this);
  }

  public void applied(MetadataState before, MetadataState after, MetadataEvent event) {
    List<ReplicaShell> fencedBeforeOpen =
        replicas
            .subMap(new SegmentId(before.nextSegmentId()), new SegmentId(after.nextSegmentId()))
            .values()
            .stream()
            .filter(
                replica -> replica.isCreatedByFence && replica.core.state() == ReplicaState.FENCED)
            .toList();
    core.applied(after, List.of(event));
    for (ReplicaShell replica : fencedBeforeOpen) {
      ClusterHistory.check(
          replica.core.state() == ReplicaState.FENCED,
          "I5 NoAckPastSeal",
          "%s was created by a fence, and opened",
          replica.core);
      node.history.outcome(ClusterOutcome.STAYED_FENCED_WHEN_OPENED);
    }
  }

  public void receive(NodeId from, ReplicationMessage.OfSegment message, Payload payload) {
    if (core.route(from, message)) {
      deliver(from, message, payload);
    }
  }

  private void deliver(NodeId from, ReplicationMessage.OfSegment message, Payload payload) {
    ReplicaShell replica = Objects.requireNonNull(replicas.get(message.segment()));
    switch (message) {
      case ReplicationMessage.Append m -> replica.append(from, m, payload.batches());
      case ReplicationMessage.AppendStubs m -> replica.appendStubs(from, m, payload.batches());
      case ReplicationMessage.AskStatus m -> replica.step(new ReplicaEvent.StatusAsked(from));
      case ReplicationMessage.LeadershipCheck m ->
          replica.step(new ReplicaEvent.LeadershipChecked(from, m.nonce()));
      case ReplicationMessage.Fence m ->
          node.bugs.beforeFence(replica, replicas).step(new ReplicaEvent.FenceReceived(from, m));
      case ReplicationMessage.Recover m -> replica.recover(from, m);
      default -> throw new IllegalArgumentException("not for a replica: " + message);
    }
    node.forgetIfDone(replica);
  }

  @Override
  public boolean isRunning(SegmentId segment) {
    return replicas.containsKey(segment);
  }

  @Override
  public boolean holdsUnsealed(SegmentId segment) {
    ReplicaFile file = store.file(segment);
    return file != null && !file.isSealed() && !node.isFinishing(segment) && !isRepairing(segment);
  }

  @Override
  public boolean holds(SegmentId segment) {
    return store.file(segment) != null;
  }

  @Override
  public boolean isRepairing(SegmentId segment) {
    CompactorShell compactor = node.compactor();
    return node.repairs().get(segment) != null
        || (compactor != null && compactor.hasPulled(segment));
  }

  @Override
  public void start(SegmentDescription segment, boolean isSyncedLater) {
    replicas.put(segment.id(), new ReplicaShell(node, segment, false, status(segment)));
  }

  @Override
  public void startOwn(SegmentDescription segment, boolean isSyncedLater) {
    ReplicaShell own = new ReplicaShell(node, segment, true, status(segment));
    replicas.put(segment.id(), own);
    own.step(new ReplicaEvent.Opened());
    ReplicaFile file = store.file(segment.id());
    if (file != null && file.endOffset() > own.core.acceptedEnd()) {
      own.step(new ReplicaEvent.WriterWrote(file.endOffset(), file.digestOf(file.batches.size())));
    }
  }

  private ReplicaStart status(SegmentDescription segment) {
    ReplicaStart found = recovered.remove(segment.id());
    ReplicaFile file = store.file(segment.id());
    if (file == null) {
      return ReplicaStart.absent(segment);
    }
    long end = file.syncedEnd();
    return found != null
        ? found
        : new ReplicaStart(
            file.table != null,
            true,
            end,
            file.digestOf(file.synced),
            end,
            List.of(),
            List.of(),
            file.fence);
  }

  @Override
  public void tell(SegmentId segment, ReplicaEvent event) {
    ReplicaShell replica = Objects.requireNonNull(replicas.get(segment));
    replica.step(event);
    node.forgetIfDone(replica);
  }

  @Override
  public void send(NodeId to, ReplicationMessage message) {
    if (message instanceof ReplicationMessage.FenceRefused) {
      node.world.count(ClusterFault.FENCE_REFUSED);
    }
    node.send(to.value(), message, Payload.NONE);
  }

  @Override
  public void stopWriter(PartitionId partition, NodeId from, ReplicationMessage.OfSegment message) {
    node.later(
        () -> {
          node.writing.stopWriter(message.segment());
          if (core.writerStopped(message.segment())) {
            deliver(from, message, Payload.NONE);
          }
        });
  }

  @Override
  public void repairWanted(SegmentId segment) {
    node.repairs().wanted(segment);
    node.world.tell(() -> node + ": segment " + segment + " needs a repair");
  }

  @Override
  public void delete(SegmentId segment) {
    store.delete(segment);
  }
}
