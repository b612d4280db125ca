package io.floe.actors.replication;

import io.floe.actors.admin.ReplicationOperations;
import io.floe.actors.metadata.AppliedEntry;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metrics.FailoverSeals;
import io.floe.actors.metrics.ReplicationMetrics;
import io.floe.actors.metrics.TrafficMetrics;
import io.floe.actors.transit.Transit;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.node.SealEvent;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import io.floe.storage.ReplicaStatus;
import io.floe.storage.SegmentStore;
import io.floe.transport.DataAddress;
import io.floe.transport.Received;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Scheduler;
import org.jspecify.annotations.Nullable;

/// A node's part in replication: its copies, its seals and repairs, and the way to other nodes.
///
/// Thread-safety: belongs to the node's guardian.
public final class Replication {

  /// What it is made of.
  ///
  /// @param self this node and its store
  /// @param writer this life of this process
  /// @param finalizer writes footers
  /// @param readable how far readers of this node's copies may see
  /// @param mayBlock runs what reads the disk
  /// @param goneAfter copies of a node that is away so long are made anew elsewhere
  /// @param repairBytesPerSecond what a repair may take of the network and the disks
  /// @param scrub how copies are verified
  public record Parts(
      SegmentStore store,
      DataPlane plane,
      ReplicaId self,
      WriterId writer,
      ActorRef<MetadataProtocol> metadataLog,
      ReplicaFinalizer finalizer,
      ReadableEnds readable,
      Executor mayBlock,
      Duration goneAfter,
      long repairBytesPerSecond,
      ScrubSettings scrub,
      Consumer<Throwable> onFatal,
      ReplicationMetrics metrics,
      TrafficMetrics traffic,
      Transit transit) {}

  /// What it wants of the node's partitions.
  public interface Writers {

    /// Makes the writer of a segment end, if it runs here, and lets none begin; then completes
    /// `stopped`.
    void stop(PartitionId partition, SegmentId segment, CompletableFuture<Boolean> stopped);

    /// Asks for a planned roll.
    ///
    /// @param writer who is to write the next segment, or null for whoever is best
    void roll(PartitionId partition, SegmentId segment, String reason, @Nullable NodeId writer);

    /// Asks for a planned roll that gives the copy of one node to another.
    void exchange(PartitionId partition, SegmentId segment, String reason, NodeId from, NodeId to);
  }

  /// How an actor is made a child of the guardian, which watches it.
  @FunctionalInterface
  public interface Spawner {
    <T> ActorRef<T> spawn(Behavior<T> behavior, String name);
  }

  private final DataPlane plane;
  private final NodeId self;
  private final ActorRef<ReplicaHost.Command> host;
  private final ActorRef<SealActor.Command> seals;
  private final ActorRef<Repairer.Command> repairs;
  private final ActorRef<Scrubbing.Command> scrubs;
  private final ActorRef<OutputPuller.Command> puller;
  private final Writers writers;
  private final FailoverSeals failoverSeals;
  private final ActorRef<MetadataProtocol> metadataLog;
  private final AtomicReference<@Nullable LivenessView> livenessView;
  private final AtomicBoolean hasRoomForCopies = new AtomicBoolean(true);
  private final Set<NodeId> peers = new HashSet<>();
  private final AtomicReference<MetadataState> metadata;

  /// Begins.
  ///
  /// @param livenessView where this node's view of the others is published
  public Replication(
      Parts parts,
      Writers writers,
      MetadataState state,
      Set<NodeId> reachable,
      AtomicReference<@Nullable LivenessView> livenessView,
      Spawner spawner) {
    this.writers = writers;
    this.livenessView = livenessView;
    metadata = new AtomicReference<>(state);
    metadataLog = parts.metadataLog();
    plane = parts.plane();
    plane.featureLevel(state.featureLevel());
    self = parts.self().node();
    failoverSeals = new FailoverSeals(self, parts.metrics());
    ReadableEnds readable = parts.readable();
    ReplicaShared shared =
        new ReplicaShared(
            parts.store(),
            plane,
            parts.self(),
            parts.writer(),
            new FenceGroups(parts.store()),
            parts.finalizer(),
            readable,
            parts.mayBlock(),
            () -> metadata.get().featureLevel(),
            parts.onFatal(),
            parts.transit());
    seals =
        spawner.spawn(
            SealActor.create(
                plane,
                self,
                parts.metadataLog(),
                state,
                reachable,
                parts.goneAfter(),
                livenessView),
            "seals");
    Set<SegmentId> copying = ConcurrentHashMap.newKeySet();
    HostNode node = new HostNode(writers, copying, hasRoomForCopies);
    host = spawner.spawn(ReplicaHost.create(shared, node, state), "replicas");
    repairs =
        spawner.spawn(
            Repairer.create(
                parts,
                state,
                livenessView,
                writers,
                copying,
                segment -> host.tell(new ReplicaHost.Replaced(segment)),
                hasRoomForCopies::get),
            "repairs");
    node.repairs = repairs;
    puller = spawner.spawn(OutputPuller.create(parts, state, copying), "outputs");
    scrubs =
        spawner.spawn(
            Scrubbing.create(
                parts,
                metadata::get,
                segment -> repairs.tell(new Repairer.Wanted(segment)),
                (partition, segment, reason) -> writers.roll(partition, segment, reason, null)),
            "scrubs");
    spawner.spawn(
        DiskWatch.create(parts.store(), plane, parts.mayBlock(), hasRoomForCopies), "disk");
    StrandedSegments.serve(plane.calls(), writers);
    spawner.spawn(
        StrandedSegments.create(parts.store(), plane.calls(), metadata::get), "stranded-segments");
    BulkServer bulk =
        new BulkServer(
            parts.store(),
            plane,
            readable,
            parts.mayBlock(),
            this::damageMet,
            self,
            metadata::get,
            parts.traffic());
    plane.owner(new Owner(host, seals, bulk));
    meet(state);
    reportDamagedReplicas(parts.store(), state);
  }

  /// Only the store's recovery marks an unsealed replica as damaged, so one pass is enough.
  private void reportDamagedReplicas(SegmentStore store, MetadataState state) {
    for (TopicRecord topic : state.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        SegmentId last = partition.last().id();
        ReplicaStatus status = store.status(last);
        if (status != null && !status.damaged().isEmpty()) {
          seals.tell(new SealActor.Event(new SealEvent.ReplicaDamaged(last)));
        }
      }
    }
  }

  private record Owner(
      ActorRef<ReplicaHost.Command> host, ActorRef<SealActor.Command> seals, BulkServer bulk)
      implements DataPlane.Owner {
    @Override
    public void onReplicaMessage(
        NodeId from, ReplicationMessage.OfSegment message, @Nullable Received bytes) {
      host.tell(new ReplicaHost.FromPeer(from, message, bytes));
    }

    @Override
    public void onSealerMessage(NodeId from, ReplicationMessage.OfSegment message) {
      seals.tell(new SealActor.Event(new SealEvent.FromPeer(from, message)));
    }

    @Override
    public void onFetch(NodeId from, ReplicationMessage.OfSegment request) {
      bulk.serve(from, request);
    }

    @Override
    public void onSession(NodeId peer) {
      seals.tell(new SealActor.Session(peer));
    }

    @Override
    public void onSessionLost(NodeId peer) {
      seals.tell(new SealActor.Session(peer));
    }
  }

  private static final class HostNode implements ReplicaHost.Node {
    private final Writers writers;
    private final Set<SegmentId> copying;
    private final AtomicBoolean hasRoom;

    /// Begins after the host.
    private volatile @Nullable ActorRef<Repairer.Command> repairs;

    HostNode(Writers writers, Set<SegmentId> copying, AtomicBoolean hasRoom) {
      this.hasRoom = hasRoom;
      this.writers = writers;
      this.copying = copying;
    }

    @Override
    public void stopWriter(
        PartitionId partition, SegmentId segment, CompletableFuture<Boolean> stopped) {
      writers.stop(partition, segment, stopped);
    }

    @Override
    public void repairWanted(SegmentId segment) {
      ActorRef<Repairer.Command> begun = repairs;
      if (begun != null) {
        begun.tell(new Repairer.Wanted(segment));
      }
    }

    @Override
    public boolean isCopying(SegmentId segment) {
      return copying.contains(segment);
    }

    @Override
    public boolean isDiskShort() {
      return !hasRoom.get();
    }
  }

  /// Entries were applied.
  public void applied(List<AppliedEntry> entries) {
    metadata.set(entries.getLast().state());
    plane.featureLevel(entries.getLast().state().featureLevel());
    host.tell(new ReplicaHost.Applied(entries));
    for (AppliedEntry entry : entries) {
      seals.tell(new SealActor.Event(new SealEvent.Applied(entry.state(), entry.events())));
    }
    repairs.tell(new Repairer.Applied(entries));
    puller.tell(new OutputPuller.Applied(entries.getLast().state()));
    boolean areNodesNew = false;
    for (AppliedEntry entry : entries) {
      for (MetadataEvent event : entry.events()) {
        failoverSeals.applied(event, System.nanoTime());
        areNodesNew |= event instanceof MetadataEvent.NodeRegistered;
        if (event instanceof MetadataEvent.NodeUnregistered left) {
          // Now: one with its number may have come in the same entries, and begins anew.
          plane.forget(left.node());
          peers.remove(left.node());
        }
      }
    }
    if (areNodesNew) {
      meet(entries.getLast().state());
      // A node that registers again proves that its previous process has ended.
      seals.tell(new SealActor.CrashSignal());
    }
  }

  /// A sealed copy here is not whole.
  public void repairWanted(SegmentId segment) {
    repairs.tell(new Repairer.Wanted(segment));
  }

  /// A read met damage in a copy here. Any thread.
  public void damageMet(SegmentId segment) {
    scrubs.tell(new Scrubbing.Suspect(segment));
  }

  /// Whether the disk is nearly full. Any thread.
  public boolean isDiskShort() {
    return !hasRoomForCopies.get();
  }

  /// Copies the outputs of other nodes' rewrites.
  public ActorRef<OutputPuller.Command> puller() {
    return puller;
  }

  /// What operators may ask of this node.
  public ReplicationOperations operations(Scheduler scheduler) {
    return new ReplicationRequests(scrubs, seals, writers, metadataLog, livenessView, scheduler);
  }

  /// Whom Pekko reaches has changed.
  public void reachable(Set<NodeId> nodes) {
    seals.tell(new SealActor.Event(new SealEvent.Reachable(nodes)));
  }

  /// A peer's process seems to have ended. The loss of its session tells the writers, the open
  /// requests and the liveness view, as it does after a timeout.
  public void crashSignal(NodeId peer) {
    plane.drop(peer, "crash signal", () -> seals.tell(new SealActor.CrashSignal()));
  }

  /// A writer here ended without a footer, and perhaps nobody seals its segment.
  public void writerFenced(PartitionId partition, SegmentId segment) {
    seals.tell(new SealActor.Event(new SealEvent.WriterEnded(partition, segment)));
    host.tell(new ReplicaHost.WriterEnded(partition, segment));
  }

  /// Seeks sessions with all registered nodes, and with nobody else.
  private void meet(MetadataState state) {
    Set<NodeId> registered = new HashSet<>();
    for (NodeRecord node : state.nodes()) {
      if (!node.id().equals(self) && node.dataPort() > 0) {
        registered.add(node.id());
        plane.peer(node.id(), new DataAddress(node.dataHost(), node.dataPort()));
        plane.registered(node.id(), node.process());
      }
    }
    for (NodeId old : Set.copyOf(peers)) {
      if (!registered.contains(old)) {
        plane.forget(old);
      }
    }
    peers.clear();
    peers.addAll(registered);
  }
}
