package io.floe.simulation.cluster;

import io.floe.consensus.placement.LivenessView;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.simulation.cluster.disk.ClusterStore;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.host.MetadataLog;
import io.floe.simulation.cluster.host.SimulatedHost;
import java.util.ArrayList;
import java.util.List;

/// Keeps destructive faults within what the protocol promises to survive: fewer than Qa lost
/// replicas of any segment (I14).
///
/// A replica counts before the metadata lists it. A seal or a repair that has completed it may
/// commit at any later time, and other replicas are then deleted in its favor.
final class LossBudget {
  private final MetadataLog log;
  private final ClusterHistory history;
  private final List<SimulatedHost> nodes;
  private final int replicationFactor;

  LossBudget(
      MetadataLog log, ClusterHistory history, List<SimulatedHost> nodes, int replicationFactor) {
    this.log = log;
    this.history = history;
    this.nodes = nodes;
    this.replicationFactor = replicationFactor;
  }

  boolean mayWipe(SimulatedHost victim) {
    return replicationFactor > 1 && mayLose(victim) && !isAnotherStoreListed(victim);
  }

  /// Whether all replicas on a store may be damaged.
  boolean mayLose(SimulatedHost victim) {
    for (TopicRecord topic : log.newest().topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        PendingRewrite pending = partition.compaction().pending();
        if (pending != null && !mayLose(victim, pending)) {
          return false;
        }
        for (SegmentRecord segment : partition.chain()) {
          if (!mayLose(victim, segment, topic.replicationFactor())) {
            return false;
          }
        }
      }
    }
    return true;
  }

  private boolean mayLose(SimulatedHost victim, SegmentRecord segment, int factor) {
    List<ReplicaId> listed = segment.holders();
    List<ReplicaId> lost = new ArrayList<>(List.of(victim.replica()));
    for (ReplicaId replica : listed) {
      if (!lost.contains(replica) && isLost(segment, replica)) {
        lost.add(replica);
      }
    }
    for (NodeRecord node : log.newest().nodes()) {
      ReplicaId replica = node.replica();
      if (!lost.contains(replica)
          && !listed.contains(replica)
          && isUnlistedLost(segment, replica)) {
        lost.add(replica);
      }
    }
    // A lowered replication factor can leave fewer replicas than the ack quorum, and the removal of
    // the others may be on its way.
    int staying = segment.isSealed() ? Math.min(listed.size(), factor) : listed.size();
    return lost.size() < Math.min(segment.ackQuorum(), staying)
        || !(listed.contains(victim.replica()) || mayBeReliedOn(victim, segment, lost));
  }

  /// Whether a commit may still depend on an unlisted replica.
  private boolean mayBeReliedOn(SimulatedHost victim, SegmentRecord segment, List<ReplicaId> lost) {
    ReplicaFile file = victim.store().file(segment.id());
    if (file == null) {
      return false;
    }
    // A finished repair may still take the place of a healthy replica, unless the metadata knows
    // that another one is lost. A sealer survives any losses that it hears of in time.
    return segment.isSealed()
        ? file.isSealed() && !isLossKnown(segment.holders())
        : lost.stream().anyMatch(replica -> history.wasReportedIntact(segment, replica));
  }

  /// Whether a store has lost what it copied for a seal or a repair.
  private boolean isUnlistedLost(SegmentRecord segment, ReplicaId replica) {
    long synced = history.everSynced(segment, replica);
    if (!(segment.state() instanceof SegmentState.Sealed sealed)) {
      return synced > segment.baseOffset() && isLost(segment, replica);
    }
    SimulatedHost node = nodes.get(replica.node().value() - 1);
    ReplicaFile file = node.store().file(segment.id());
    boolean isDamaged = file != null && file.isSealed() && !file.bad.isEmpty();
    return synced >= sealed.endOffset() && (isDamaged || !node.replica().equals(replica));
  }

  private boolean isLossKnown(List<ReplicaId> replicas) {
    LivenessView known = LivenessView.of(log.newest(), List.of());
    return log.newest().featureLevel().isAtLeast(FeatureLevel.COMPACTION)
        && !replicas.stream().allMatch(known::isRegistered);
  }

  /// Any two targets that have reported may become the output's only holders.
  private boolean mayLose(SimulatedHost victim, PendingRewrite rewrite) {
    if (!rewrite.targets().contains(victim.replica())) {
      return true;
    }
    for (ReplicaId target : rewrite.targets()) {
      SimulatedHost node = nodes.get(target.node().value() - 1);
      ReplicaFile file = node.store().file(rewrite.output());
      if (node != victim
          && (!node.replica().equals(target) || (file != null && !file.bad.isEmpty()))) {
        return false;
      }
    }
    return replicationFactor > 1;
  }

  /// Whether a store has less of a segment than it once had synced.
  private boolean isLost(SegmentRecord segment, ReplicaId replica) {
    ClusterStore store = nodes.get(replica.node().value() - 1).store();
    if (!store.incarnation().equals(replica.incarnation())) {
      return true;
    }
    long ever = history.everSynced(segment, replica);
    if (segment.state() instanceof SegmentState.Sealed sealed) {
      ever = Math.min(ever, sealed.endOffset());
    }
    ReplicaFile file = store.file(segment.id());
    long now = file == null ? segment.baseOffset() : file.readableSyncedEnd();
    return now < ever
        || (file != null
            && !file.isSealed()
            && !(file.damaged.isEmpty() && file.inDoubt.isEmpty() && !file.wasPowerLost));
  }

  /// Whether the metadata still has a store of another node that is gone. A segment may yet be
  /// opened on it; with a second one such a segment would be without Qr from its beginning, which
  /// only a force-seal ends.
  private boolean isAnotherStoreListed(SimulatedHost victim) {
    for (SimulatedHost node : nodes) {
      NodeRecord known = log.newest().node(node.nodeId());
      if (node != victim && known != null && !known.replica().equals(node.replica())) {
        return true;
      }
    }
    return false;
  }
}
