package io.floe.consensus.placement;

import io.floe.model.NodeId;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReplicaId;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Nodes that came back without their disk, and what each waits for before it takes the place of
/// the member that it was. The leader of the metadata group asks.
///
/// Raft's own rules make the change of the group safe at any time. What is decided here is that no
/// record goes with the former store, and that a node which is only cut off keeps its place:
///
/// - The former store must be silent, and the node must ask, for a set time.
/// - At another host the former process may live on. There the node must have been away for so long
///   that its copies are made anew elsewhere anyway.
/// - No segment may need the former store ([LostStore]).
/// - A node that drains is the operator's, who is about to remove it.
///
/// Thread-safety: none.
public final class WipedNodes {
  /// Who did not ask for so long begins anew. Nodes ask twice a second, but start over when they
  /// were not let in for `floe.node.start-timeout`, which may be less than the patience.
  private static final long ASKING_NANOS = 60_000_000_000L;

  /// Between two looks at all segments for one node.
  private static final long LOOK_NANOS = 2_000_000_000L;

  private final long timeoutNanos;
  private final TreeMap<NodeId, Waiting> waiting = new TreeMap<>();

  private static final class Waiting {
    private final ReplicaId asker;
    private final long sinceNanos;
    private long askedNanos;
    private long lookedNanos;
    private String needs = "";

    Waiting(ReplicaId asker, long sinceNanos) {
      this.asker = asker;
      this.sinceNanos = sinceNanos;
    }
  }

  /// @param timeoutNanos how long a former store must be silent; 0 leaves it to operators
  public WipedNodes(long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
  }

  /// Takes note that a member spoke: its store is not gone.
  public void heard(NodeId member) {
    waiting.remove(member);
  }

  /// Takes note that a node asks whose former self is a member.
  ///
  /// @param asker the node with its new store
  /// @param dataHost host of its data plane
  /// @param livenessView null while this node does not know yet who is there
  /// @return what it waits for and what people can do; empty when the former member is to be
  ///   removed
  public String asked(
      ReplicaId asker, String dataHost, @Nullable LivenessView livenessView, long nowNanos) {
    NodeId node = asker.node();
    String who = "node " + node + " is a member of the cluster with another store";
    if (timeoutNanos <= 0) {
      return who + ", which is gone: " + byHand(node) + "; then this one is added";
    }
    String silence =
        who
            + ": this one takes its place when that was silent for "
            + timeoutNanos / 1_000_000_000L
            + " s";
    waiting.values().removeIf(each -> nowNanos - each.askedNanos > ASKING_NANOS);
    if (livenessView == null) {
      waiting.remove(node);
      return silence;
    }
    Waiting known = waiting.get(node);
    if (known == null || !known.asker.equals(asker)) {
      known = new Waiting(asker, nowNanos);
      waiting.put(node, known);
    }
    known.askedNanos = nowNanos;
    if (livenessView.isDraining(node)) {
      // Or an operator's 'remove-node' would hit the one that has taken its place meanwhile.
      return who
          + ", which drains: when nothing is left on it, 'floe cluster remove-node "
          + node
          + "' lets this one in as a new node; 'floe cluster drain "
          + node
          + " --undo' lets it take the place by itself";
    }
    if (nowNanos - known.sinceNanos < timeoutNanos) {
      return silence;
    }
    NodeRecord former = livenessView.metadata().node(node);
    if (former != null
        && !former.dataHost().equals(dataHost)
        && !livenessView.gone().contains(node)) {
      return who
          + " at "
          + former.dataHost()
          + ", which may only be cut off: this one, at "
          + dataHost
          + ", takes its place when that was away for floe.replication.gone-after. Sooner: "
          + byHand(node);
    }
    if (known.needs.isEmpty() || nowNanos - known.lookedNanos >= LOOK_NANOS) {
      known.lookedNanos = nowNanos;
      known.needs = LostStore.needs(livenessView, node, waiting.keySet());
    }
    return known.needs.isEmpty() ? "" : who + ", and " + known.needs;
  }

  private static String byHand(NodeId node) {
    return "run 'floe cluster drain "
        + node
        + "' and, when nothing is left on it, 'floe cluster remove-node "
        + node
        + "'";
  }
}
