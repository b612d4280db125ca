package io.floe.actors.node;

import io.floe.api.jobs.Jobs;
import io.floe.model.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// A [CrashWatch] for each process of another node in the Pekko cluster.
///
/// Two processes can claim one node id, for example when a second one is started by mistake. The
/// end of one is no signal while the other is connected.
///
/// Thread-safety: any thread.
final class CrashWatches implements AutoCloseable {
  private final Jobs jobs;
  private final Consumer<NodeId> onSignal;
  private final Map<Peer, CrashWatch> watches = new ConcurrentHashMap<>();

  /// One process of a node.
  ///
  /// @param uid tells it from an earlier process at the same address
  record Peer(NodeId node, HostPort address, long uid) {}

  /// @param onSignal runs on any thread
  CrashWatches(Jobs jobs, Consumer<NodeId> onSignal) {
    this.jobs = jobs;
    this.onSignal = onSignal;
  }

  /// Does nothing if the peer is watched already.
  void watch(Peer peer) {
    watches.computeIfAbsent(
        peer, _ -> CrashWatch.start(jobs, peer.address(), () -> signal(peer.node())));
  }

  void forget(Peer peer) {
    CrashWatch watch = watches.remove(peer);
    if (watch != null) {
      watch.close();
    }
  }

  /// Whether a process of the node holds a connection.
  boolean isConnected(NodeId node) {
    return watches.entrySet().stream()
        .anyMatch(each -> each.getKey().node().equals(node) && each.getValue().isConnected());
  }

  private void signal(NodeId node) {
    if (!isConnected(node)) {
      onSignal.accept(node);
    }
  }

  @Override
  public void close() {
    watches.keySet().forEach(this::forget);
  }
}
