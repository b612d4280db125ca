package io.floe.consensus.placement;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeLoad;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// What a cluster would lose with a store that is given up.
///
/// A sealed segment can spare it when another copy can be read now. One that is not sealed can when
/// a recovery quorum of its copies is live without this one: only that knows everything that was
/// acknowledged.
///
/// Of a topic that is synced later such a quorum may not know it either: a copy whose machine went
/// down is in doubt about what it acknowledged last. The seal then waits for the other copies, and
/// would take the loss of this one for the word that nothing is missing. So the store is kept until
/// that seal is done.
final class LostStore {
  private final LivenessView livenessView;
  private final ReplicaId store;
  private final Set<NodeId> wiped;

  /// Partitions with records that no other store may have, and the nodes whose disks had them.
  private final TreeSet<PartitionId> lost = new TreeSet<>();

  private final TreeSet<NodeId> lostWith = new TreeSet<>();

  /// Partitions whose other copies are on nodes that are down, and those nodes.
  private final TreeSet<PartitionId> waiting = new TreeSet<>();

  private final TreeSet<NodeId> awaited = new TreeSet<>();

  /// Partitions with a seal that nothing but a doubt may hold up.
  private final TreeSet<PartitionId> doubted = new TreeSet<>();

  private LostStore(LivenessView livenessView, ReplicaId store, Set<NodeId> wiped) {
    this.livenessView = livenessView;
    this.store = store;
    this.wiped = wiped;
    lostWith.add(store.node());
  }

  /// Judges the store that a node is registered with. O(segments).
  ///
  /// @param wiped nodes that lost theirs, too, though they are still registered with them
  /// @return which records need it and what to do, for people; empty when it can be spared
  static String needs(LivenessView livenessView, NodeId node, Set<NodeId> wiped) {
    MetadataState metadata = livenessView.metadata();
    NodeRecord known = metadata.node(node);
    if (known == null || metadata.load(node).equals(NodeLoad.NONE)) {
      return "";
    }
    LostStore loss = new LostStore(livenessView, known.replica(), wiped);
    for (TopicRecord topic : metadata.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        PartitionId id = new PartitionId(topic.id(), partition.index());
        partition.chain().forEach(segment -> loss.look(topic, id, segment));
      }
    }
    return loss.describe();
  }

  private void look(TopicRecord topic, PartitionId id, SegmentRecord segment) {
    List<ReplicaId> holders = segment.replicas();
    int needed = holders.size() - segment.ackQuorum() + 1;
    if (segment.state() instanceof SegmentState.Sealed sealed) {
      holders = sealed.hasIntactObject() ? List.of() : sealed.replicas();
      needed = 1;
    }
    if (!holders.contains(store)) {
      return;
    }
    int good = 0;
    TreeSet<NodeId> down = new TreeSet<>();
    TreeSet<NodeId> gone = new TreeSet<>();
    for (ReplicaId holder : holders) {
      if (holder.equals(store) || !livenessView.isRegistered(holder)) {
        continue;
      }
      if (wiped.contains(holder.node())) {
        gone.add(holder.node());
      } else if (livenessView.isLive(holder.node())) {
        good++;
      } else {
        down.add(holder.node());
      }
    }
    if (good >= needed) {
      if (topic.isSyncedLater() && isSealDue(topic, segment)) {
        doubted.add(id);
      }
      return;
    }
    if (good + down.size() >= needed) {
      waiting.add(id);
      awaited.addAll(down);
    } else {
      lost.add(id);
      lostWith.addAll(gone);
    }
  }

  /// Whether a segment with a live recovery quorum is being sealed after a failure, or will be in a
  /// moment. Not where the seal also needs more nodes: it may be this one that it waits for.
  private boolean isSealDue(TopicRecord topic, SegmentRecord segment) {
    boolean isWritten =
        segment.state() instanceof SegmentState.Open
            && livenessView.isLive(segment.writer().node())
            && livenessView.isWriterRegistered(segment);
    int nodes =
        Math.max(segment.ackQuorum(), topic.ackQuorum(livenessView.metadata().takerCount()));
    return !segment.isSealed() && !isWritten && livenessView.liveNodes().size() >= nodes;
  }

  private String describe() {
    if (!lost.isEmpty()) {
      return "records of "
          + name(lost)
          + " may be nowhere but on the former disk of "
          + (lostWith.size() == 1 ? "node " : "nodes ")
          + join(lostWith)
          + ". If it still exists, start the node with it; if not, "
          + giveUp(lostWith);
    }
    if (!waiting.isEmpty()) {
      TreeSet<NodeId> all = new TreeSet<>(awaited);
      all.add(store.node());
      return "the other replicas of "
          + name(waiting)
          + " are on nodes that are down: start "
          + join(awaited)
          + ". If they will never come back, "
          + giveUp(all);
    }
    if (!doubted.isEmpty()) {
      PartitionId first = doubted.first();
      return "the seal of "
          + name(doubted)
          + " waits for records that may be nowhere but on the former disk of node "
          + store.node()
          + ". If it still exists, start the node with it; if not, 'floe cluster force-seal "
          + topicName(first)
          + " "
          + first.index()
          + "' says what is lost and gives it up";
    }
    return "";
  }

  private static String giveUp(SortedSet<NodeId> nodes) {
    return "'floe cluster force-seal --lost-node "
        + join(nodes).replace(" ", "")
        + "' says what is lost and gives it up";
  }

  private String name(SortedSet<PartitionId> partitions) {
    PartitionId first = partitions.first();
    String name = topicName(first) + "-" + first.index();
    return partitions.size() == 1
        ? name
        : name + " and of " + (partitions.size() - 1) + " more partitions";
  }

  private String topicName(PartitionId partition) {
    TopicRecord topic = livenessView.metadata().topic(partition.topic());
    return topic == null ? partition.topic().toString() : topic.name();
  }

  private static String join(SortedSet<NodeId> nodes) {
    return nodes.stream().map(NodeId::toString).collect(Collectors.joining(", "));
  }
}
