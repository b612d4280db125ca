package io.floe.consensus.node;

import io.floe.consensus.placement.DeprioritizedNodes;
import io.floe.consensus.placement.LivenessView;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// This node's belief about which nodes are alive, from Pekko's failure detector and the data
/// plane. The belief triggers seals and repairs; no safety property depends on it.
///
/// - A node is down as soon as its data session is lost or Pekko cannot reach it.
/// - A node that one of the two detectors has never seen gets a grace period. The detectors
///   discover a node in any order, and the metadata lists it before either does.
///
/// Thread-safety: none.
public final class LivenessTracker {
  /// Time for a node to open its first session and to join the Pekko cluster.
  private static final long FIRST_CONTACT_NANOS = 15_000_000_000L;

  private final NodeId self;
  private final long goneAfterNanos;
  private final DeprioritizedNodes deprioritized;
  private final NodeRules rules;
  private final Map<NodeId, Peer> peers = new HashMap<>();
  private final Set<NodeId> everReachable = new HashSet<>();
  private Set<NodeId> reachable = Set.of();

  private static final class Peer {
    private final long knownSinceNanos;
    private boolean isConnected;
    private boolean wasConnected;
    private boolean isDown;
    private long downSinceNanos;

    Peer(long knownSinceNanos) {
      this.knownSinceNanos = knownSinceNanos;
    }
  }

  /// Starts tracking.
  ///
  /// @param reachable the nodes that Pekko reaches now
  /// @param goneAfterNanos the replicas of a node that is down this long are re-replicated
  /// @param deprioritized updated by this node's writers and data plane; every view includes it
  public LivenessTracker(
      NodeId self,
      Set<NodeId> reachable,
      long goneAfterNanos,
      DeprioritizedNodes deprioritized,
      NodeRules rules) {
    this.self = self;
    this.goneAfterNanos = goneAfterNanos;
    this.deprioritized = deprioritized;
    this.rules = rules;
    reachable(reachable);
  }

  /// Pekko reaches exactly these nodes.
  void reachable(Set<NodeId> nodes) {
    reachable = nodes;
    everReachable.addAll(nodes);
  }

  /// A data session opened or closed.
  void session(NodeId node, boolean isOpen, long nowNanos) {
    Peer peer = peer(node, nowNanos);
    peer.isConnected = rules.isConnected(isOpen, peer.wasConnected && !peer.isConnected);
    peer.wasConnected |= isOpen;
    if (!isOpen) {
      deprioritized.disconnected(node);
    }
  }

  boolean isLive(NodeId node, long nowNanos) {
    if (node.equals(self)) {
      return true;
    }
    Peer peer = peer(node, nowNanos);
    boolean isInGrace = nowNanos - peer.knownSinceNanos < FIRST_CONTACT_NANOS;
    return (peer.isConnected || (isInGrace && !peer.wasConnected))
        && (reachable.contains(node) || (isInGrace && !everReachable.contains(node)));
  }

  /// Whether every registered node is reachable and connected. If so, time alone changes no node's
  /// liveness.
  boolean isFullyConnected(MetadataState state) {
    for (NodeRecord node : state.nodes()) {
      Peer peer = peers.get(node.id());
      boolean isConnected = reachable.contains(node.id()) && peer != null && peer.isConnected;
      if (!node.id().equals(self) && !isConnected) {
        return false;
      }
    }
    return true;
  }

  /// Whether the deprioritized or excluded nodes have changed since the view was taken.
  boolean hasPriorityChanged(LivenessView view, long nowNanos) {
    return !view.deprioritized().equals(deprioritized.at(nowNanos))
        || !view.excluded().equals(deprioritized.excluded(nowNanos));
  }

  /// The view that planners work with.
  public LivenessView view(MetadataState state, long nowNanos) {
    TreeSet<NodeId> live = new TreeSet<>();
    TreeSet<NodeId> gone = new TreeSet<>();
    for (NodeRecord node : state.nodes()) {
      NodeId id = node.id();
      Peer peer = peer(id, nowNanos);
      if (isLive(id, nowNanos)) {
        live.add(id);
        peer.isDown = false;
      } else if (!peer.isDown) {
        peer.isDown = true;
        peer.downSinceNanos = nowNanos;
      } else if (nowNanos - peer.downSinceNanos > goneAfterNanos) {
        gone.add(id);
      }
    }
    return new LivenessView(
        state, live, gone, deprioritized.at(nowNanos), deprioritized.excluded(nowNanos));
  }

  private Peer peer(NodeId node, long nowNanos) {
    return peers.computeIfAbsent(node, _ -> new Peer(nowNanos));
  }
}
