package io.floe.simulation.cluster;

import io.floe.consensus.node.LivenessTracker;
import io.floe.consensus.placement.DeprioritizedNodes;
import io.floe.consensus.placement.LivenessView;
import io.floe.model.NodeId;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.simulation.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// What a simulated node believes of the others: the real [LivenessTracker], told what data plane
/// and Pekko would tell it.
final class SimulatedDetectors {
  /// So many looks without a word end a session.
  private static final int SILENT_LOOKS_MAX = 2;

  /// In one look of so many Pekko takes a node for unreachable that is heard all the same.
  private static final int MISJUDGED_ONE_IN = 150;

  private static final long GONE_AFTER_NANOS = 150 * World.MILLISECOND;
  private static final long ROUND_TRIP_NANOS_MAX = 4 * World.MILLISECOND;

  /// The minute for which a node is spared is over after 120 ms.
  private static final long SPARED_HASTE = 500;

  private final ClusterNode node;
  private final List<ClusterNode> nodes;
  private final ClusterNetwork network;
  private LivenessTracker liveness;
  private DeprioritizedNodes deprioritized = new DeprioritizedNodes();

  /// What was believed at the last look, with the metadata of then.
  private @Nullable LivenessView seen;

  /// Looks since a node was heard last; of those that were ever heard in this life.
  private final Map<NodeId, Integer> silentLooks = new TreeMap<>();

  SimulatedDetectors(ClusterNode node, List<ClusterNode> nodes, ClusterNetwork network) {
    this.node = node;
    this.nodes = nodes;
    this.network = network;
    liveness = new LivenessTracker(node.nodeId(), Set.of(), GONE_AFTER_NANOS);
  }

  /// The process ends.
  void forget() {
    liveness = new LivenessTracker(node.nodeId(), Set.of(), GONE_AFTER_NANOS);
    deprioritized = new DeprioritizedNodes();
    silentLooks.clear();
    seen = null;
  }

  /// Looks who is there.
  void look() {
    long now = node.world.nowNanos();
    Set<NodeId> reachable = new TreeSet<>();
    for (ClusterNode other : nodes) {
      if (other == node) {
        continue;
      }
      NodeId id = other.nodeId();
      if (hears(other)) {
        silentLooks.put(id, 0);
      } else {
        silentLooks.computeIfPresent(id, (_, looks) -> looks + 1);
      }
      liveness.session(id, isHeard(id), now);
      if (isHeard(id) && !node.world.strikes(MISJUDGED_ONE_IN)) {
        reachable.add(id);
      }
    }
    liveness.reachable(reachable);
    seen = null;
  }

  private boolean hears(ClusterNode other) {
    return other.isUp()
        && !other.isPaused()
        && !network.isCut(other.nodeId().value(), node.nodeId().value());
  }

  private boolean isHeard(NodeId other) {
    return silentLooks.getOrDefault(other, SILENT_LOOKS_MAX) < SILENT_LOOKS_MAX;
  }

  /// Whom it hears on the data plane.
  Set<NodeId> heard() {
    Set<NodeId> heard = new TreeSet<>(silentLooks.keySet());
    heard.removeIf(other -> !isHeard(other));
    return heard;
  }

  /// Asks the others whom they hear.
  void askHeard(BiConsumer<NodeId, Set<NodeId>> onHeard) {
    for (ClusterNode other : nodes) {
      if (other != node && hears(other) && other.livenessView().hears(node)) {
        Set<NodeId> heardThere = other.livenessView().heard();
        node.world.soon(
            ROUND_TRIP_NANOS_MAX,
            node.inThisLife(() -> onHeard.accept(other.nodeId(), heardThere)));
      }
    }
  }

  /// For the planners.
  LivenessView now() {
    LivenessView last = seen;
    if (last == null || !last.metadata().equals(node.metadata())) {
      long now = node.world.nowNanos();
      last =
          liveness
              .with(node.metadata(), now)
              .sparing(deprioritized.at(SPARED_HASTE * now))
              .withExcluded(deprioritized.excluded(SPARED_HASTE * now));
      seen = last;
    }
    return last;
  }

  /// A writer here goes on without these copies.
  ///
  /// @param idle copies that take nothing
  void spare(List<ReplicaId> replicas, List<ReplicaId> idle) {
    LivenessView now = now();
    for (ReplicaId replica : replicas) {
      if (now.isLive(replica.node())) {
        deprioritized.leftBehind(
            replica.node(), SPARED_HASTE * node.world.nowNanos(), idle.contains(replica));
        seen = null;
      }
    }
  }

  /// Stores of the nodes that seem to be up.
  List<ReplicaId> aliveStores() {
    LivenessView now = now();
    List<ReplicaId> alive = new ArrayList<>();
    for (NodeRecord registered : now.metadata().nodes()) {
      if (now.isLive(registered.id())) {
        alive.add(registered.replica());
      }
    }
    return alive;
  }

  /// Those whose store is another one by now.
  List<ReplicaId> lostOf(List<ReplicaId> replicas) {
    LivenessView now = now();
    return replicas.stream().filter(replica -> !now.isRegistered(replica)).toList();
  }
}
