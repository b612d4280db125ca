package io.floe.actors.node;

import io.floe.actors.log.LogService;
import io.floe.actors.replication.DataPlane;
import io.floe.model.NodeId;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.SegmentStores;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.jspecify.annotations.Nullable;

/// A running node: its store, its actors, its log. The edges (Kafka gateway, Pekko Streams client)
/// are started beside it on [#log()].
///
/// Thread-safety: any thread; [#start] and [#close] block.
public final class FloeNode implements AutoCloseable {
  /// Name of the actor system; the same on every node of a cluster.
  public static final String SYSTEM_NAME = "floe";

  private final NodeSettings settings;
  private final ActorSystem<?> system;
  private final NodeGuardian.Parts parts;
  private final LogService service;
  private final NodeStop stop;

  FloeNode(
      NodeSettings settings,
      ActorSystem<?> system,
      NodeGuardian.Parts parts,
      LogService service,
      NodeStop stop) {
    this.settings = settings;
    this.system = system;
    this.parts = parts;
    this.service = service;
    this.stop = stop;
  }

  /// Starts a node and returns when it serves: metadata recovered, left-over segments sealed,
  /// partitions open.
  ///
  /// @throws NodeStartException with what is wrong and what to do
  public static FloeNode start(NodeSettings settings) throws NodeStartException {
    return start(settings, List.of());
  }

  /// As [#start(NodeSettings)], with the advertised addresses of further Kafka listeners.
  public static FloeNode start(NodeSettings settings, List<KafkaEndpoint> namedListeners)
      throws NodeStartException {
    return NodeStart.run(settings, List.copyOf(namedListeners), SegmentStores::open);
  }

  /// How the store is opened.
  @FunctionalInterface
  interface StoreOpener {
    SegmentStore open(StoreSettings settings) throws StoreException;
  }

  /// As [#start(NodeSettings)], with a store of the caller's choice: for tests that make it fail.
  static FloeNode start(NodeSettings given, StoreOpener opener) throws NodeStartException {
    return NodeStart.run(given, List.of(), (settings, _) -> opener.open(settings));
  }

  public NodeId nodeId() {
    return parts.identity().nodeId();
  }

  public String clusterId() {
    return Objects.requireNonNull(parts.identity().clusterId());
  }

  public Path dataDir() {
    return settings.dataDir();
  }

  /// Where Pekko Cluster listens.
  public HostPort clusterAddress() {
    HostPort bind = settings.cluster();
    return bind.port() == 0 ? new HostPort(bind.host(), advertisedCluster().port()) : bind;
  }

  /// Where other nodes reach Pekko Cluster, and how seeds name this node.
  public HostPort advertisedCluster() {
    var address = Cluster.get(system).selfMember().address();
    return new HostPort(address.getHost().get(), address.getPort().get());
  }

  /// Where the data plane listens; null once the node is closed.
  public @Nullable HostPort dataAddress() {
    DataPlane running = parts.plane().get();
    return running == null
        ? null
        : new HostPort(running.address().host(), running.address().port());
  }

  /// Where other nodes reach the data plane.
  public HostPort advertisedData() {
    HostPort bound = dataAddress();
    HostPort advertised = settings.advertisedData();
    return bound == null || advertised.port() != 0
        ? advertised
        : new HostPort(advertised.host(), bound.port());
  }

  /// `io_uring` or `file_channel`.
  public String ioName() {
    return parts.store().ioName();
  }

  public LogService log() {
    return service;
  }

  /// The actor system, for streams that run in this process.
  public ActorSystem<?> system() {
    return system;
  }

  /// Whether every node that can be reached counts this one as a member of the Pekko cluster. Until
  /// then the others do not know how many they are: when one more goes, none of them has a
  /// majority.
  public boolean isMember() {
    Cluster cluster = Cluster.get(system);
    ClusterEvent.CurrentClusterState state = cluster.state();
    if (!cluster.selfMember().status().equals(MemberStatus.up())) {
      return false;
    }
    Set<Address> seenBy = state.getSeenBy();
    for (Member member : state.getMembers()) {
      if (!state.getUnreachable().contains(member) && !seenBy.contains(member.address())) {
        return false;
      }
    }
    return true;
  }

  /// Completes with the cause when the node stopped by itself because something failed for good.
  /// [#close] is still to be called.
  public CompletionStage<Throwable> whenFailed() {
    return parts.failed();
  }

  /// Throws if the node has stopped by itself, as [#start] would have thrown. A caller that fails
  /// to start something on the node reports this cause instead of its own.
  public void requireRunning() throws NodeStartException {
    if (system.whenTerminated().isCompleted()) {
      stop.actorsEnded(); // Its callback may not have run yet.
    }
    Throwable cause = parts.failed().getNow(null);
    if (cause != null) {
      throw NodeStart.startFailure(new ExecutionException(cause));
    }
  }

  /// Stops a node that has listeners: gives the partitions that it writes to others while it still
  /// serves, which spares clients the seconds until the node is missed, then closes the listeners,
  /// then itself.
  ///
  /// Listeners and node wait for the same appends, which may never reach their quorum. So
  /// `floe.node.drain-timeout` bounds all of it together, and a listener that still waits then gets
  /// its answers from the end of the node.
  ///
  /// @param closeListeners returns when clients have their answers; runs on a thread of its own
  public void closeAfter(Runnable closeListeners) {
    stop.closeAfter(closeListeners);
  }

  /// See [NodeStop#handOverPartitions].
  void handOverPartitions() {
    stop.handOverPartitions();
  }

  /// Stops: takes no more appends, waits for those in flight, leaves the cluster, waits for the
  /// node's jobs, closes the store. Idempotent. What is acknowledged stays; what is not is answered
  /// as unknown.
  @Override
  public void close() {
    stop.close();
  }
}
