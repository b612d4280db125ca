package io.floe.simulation.cluster;

import io.floe.consensus.node.CrashDetector;
import io.floe.simulation.World;
import io.floe.simulation.cluster.host.ClusterNetwork;
import io.floe.simulation.cluster.host.SimulatedHost;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The idle connections between simulated nodes, each with its [CrashDetector], and a firewall that
/// sometimes rejects them although the peer is alive.
final class CrashSignals {
  private static final long SIGNAL_INTERVAL_NANOS = 50 * World.MILLISECOND;
  private static final long DELAY_NANOS_MAX = 3 * World.MILLISECOND;
  private static final long NOT_CONNECTED = -1;

  private final World<ClusterFault> world;
  private final List<SimulatedHost> nodes;
  private final ClusterNetwork network;
  private final Map<Integer, Watch> watches = new TreeMap<>();

  /// One process's watch of one peer.
  private final class Watch {
    final long ownIncarnation;
    final CrashDetector detector = new CrashDetector(SIGNAL_INTERVAL_NANOS, world.nowNanos());
    long peerIncarnation = NOT_CONNECTED;

    Watch(long ownIncarnation) {
      this.ownIncarnation = ownIncarnation;
    }
  }

  CrashSignals(World<ClusterFault> world, List<SimulatedHost> nodes, ClusterNetwork network) {
    this.world = world;
    this.nodes = nodes;
    this.network = network;
  }

  /// Lets every node notice which of its peers have started or ended.
  void check() {
    for (SimulatedHost node : nodes) {
      nodes.forEach(peer -> check(node, peer, false));
    }
  }

  /// Rejects the connection of one node to a peer, or those of all nodes.
  void reject(SimulatedHost peer) {
    if (world.below(2) == 0) {
      check(nodes.get(world.below(nodes.size())), peer, true);
    } else {
      nodes.forEach(node -> check(node, peer, true));
    }
  }

  private void check(SimulatedHost node, SimulatedHost peer, boolean isRejected) {
    if (node == peer
        || !node.isServing()
        || network.isCut(node.id, peer.id)
        || network.isCut(peer.id, node.id)) {
      return;
    }
    Watch watch =
        watches.compute(
            node.id * nodes.size() + peer.id,
            (_, old) ->
                old != null && old.ownIncarnation == node.life() ? old : new Watch(node.life()));
    long nowNanos = world.nowNanos();
    if (watch.peerIncarnation == peer.life() && !isRejected) {
      return;
    }
    if (watch.peerIncarnation != NOT_CONNECTED) {
      watch.peerIncarnation = NOT_CONNECTED;
      watch.detector.closed(nowNanos);
    }
    if (peer.isUp() && !isRejected) {
      watch.peerIncarnation = peer.life();
      watch.detector.connected(nowNanos);
    } else if (watch.detector.refused(nowNanos)) {
      world.soon(DELAY_NANOS_MAX, node.inThisLife(() -> signal(node, peer)));
    }
  }

  private void signal(SimulatedHost node, SimulatedHost peer) {
    world.count(peer.isUp() ? ClusterFault.FALSE_CRASH_SIGNAL : ClusterFault.CRASH_SIGNAL);
    world.tell(() -> node + ": crash signal for " + peer);
    if (peer.isUp()) {
      world.after(1, peer.inThisLife(() -> peer.session(node.id, false)));
      world.after(2, node.inThisLife(() -> node.connect(peer)));
    }
    node.crashSignal(peer);
  }
}
