package io.floe.consensus.node;

import io.floe.consensus.placement.LivenessView;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// What this node believes of the others, from Pekko's failure detector and the data plane. It only
/// triggers; it decides nothing.
///
/// - A node counts as down as soon as its data session was lost and not found again, or Pekko
///   cannot reach it any more.
/// - After a start a node is given time until each of the two has met it: they do so in any order,
///   and the metadata knows a node before either does.
///
/// Thread-safety: none.
public final class LivenessTracker {
  /// For a first session, and to join Pekko's cluster.
  private static final long FIRST_MEETING_NANOS = 15_000_000_000L;

  private final long goneAfterNanos;

  private final NodeId self;
  private final Map<NodeId, Peer> peers = new HashMap<>();
  private Set<NodeId> reachable = Set.of();

  /// Whom Pekko ever reached.
  private final Set<NodeId> met = new HashSet<>();

  private static final class Peer {
    private final long seenNanos;
    private boolean isConnected;
    private boolean wasConnected;
    private boolean isDown;
    private long downSinceNanos;

    Peer(long seenNanos) {
      this.seenNanos = seenNanos;
    }
  }

  /// Begins.
  ///
  /// @param reachable by Pekko
  /// @param goneAfterNanos copies of a node that is away so long are made anew elsewhere
  public LivenessTracker(NodeId self, Set<NodeId> reachable, long goneAfterNanos) {
    this.self = self;
    this.goneAfterNanos = goneAfterNanos;
    reachable(reachable);
  }

  /// Pekko reaches exactly these.
  public void reachable(Set<NodeId> nodes) {
    reachable = nodes;
    met.addAll(nodes);
  }

  /// A data session began or was lost.
  public void session(NodeId peer, boolean isOpen, long nowNanos) {
    Peer known = peers.computeIfAbsent(peer, _ -> new Peer(nowNanos));
    known.isConnected = isOpen;
    known.wasConnected |= isOpen;
  }

  public boolean isLive(NodeId node, long nowNanos) {
    if (node.equals(self)) {
      return true;
    }
    Peer peer = peers.computeIfAbsent(node, _ -> new Peer(nowNanos));
    boolean hasTime = nowNanos - peer.seenNanos < FIRST_MEETING_NANOS;
    return (peer.isConnected || (hasTime && !peer.wasConnected))
        && (reachable.contains(node) || (hasTime && !met.contains(node)));
  }

  /// Whether every registered node can be talked to: then nothing changes without being told.
  public boolean isWhole(MetadataState state) {
    for (NodeRecord node : state.nodes()) {
      Peer peer = peers.get(node.id());
      boolean isThere = reachable.contains(node.id()) && peer != null && peer.isConnected;
      if (!node.id().equals(self) && !isThere) {
        return false;
      }
    }
    return true;
  }

  /// With the metadata, for the planners.
  public LivenessView with(MetadataState state, long nowNanos) {
    TreeSet<NodeId> live = new TreeSet<>();
    TreeSet<NodeId> gone = new TreeSet<>();
    for (NodeRecord node : state.nodes()) {
      NodeId id = node.id();
      Peer peer = peers.computeIfAbsent(id, _ -> new Peer(nowNanos));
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
    return new LivenessView(state, live, gone);
  }
}
