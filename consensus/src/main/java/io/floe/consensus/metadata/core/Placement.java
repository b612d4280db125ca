package io.floe.consensus.metadata.core;

import io.floe.consensus.metadata.core.MetadataCommand.Placing;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaAssignment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Where the first segments of new partitions go: a function of the state and the command alone.
///
/// [PlacementRule#SPREAD]: the writer is the node with the fewest leaders in the topic, then the
/// fewest in all; the replicas go round the racks, to the nodes with the fewest open replicas. So a
/// topic's load is spread by itself, however the cluster is filled. Assigned nodes come before all
/// this, unless they are down or draining.
final class Placement {
  private final MetadataState state;
  private final Placing placing;
  private final List<NodeRecord> nodes;

  Placement(MetadataState state, Placing placing) {
    this.state = state;
    this.placing = placing;
    nodes = List.copyOf(state.nodes());
  }

  /// Opens the first segments of `count` new partitions of a topic.
  List<SegmentRecord> firstSegments(TopicRecord topic, int count) {
    return switch (placing.rule()) {
      case IN_TURN -> inTurn(topic, count);
      case SPREAD -> new Spread(topic).place(count);
    };
  }

  private List<SegmentRecord> inTurn(TopicRecord topic, int count) {
    int replicas = topic.copies(nodes.size());
    List<SegmentRecord> segments = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int first = (int) ((state.nextSegmentId() + i - 1) % nodes.size());
      List<NodeRecord> chosen = new ArrayList<>(replicas);
      for (int replica = 0; replica < replicas; replica++) {
        chosen.add(nodes.get((first + replica) % nodes.size()));
      }
      segments.add(segment(i, chosen, topic.ackQuorum(nodes.size())));
    }
    return segments;
  }

  /// The first of the nodes writes.
  private SegmentRecord segment(int index, List<NodeRecord> chosen, int ackQuorum) {
    return new SegmentRecord(
        new SegmentId(state.nextSegmentId() + index),
        state.nextEpoch() + index,
        0,
        chosen.getFirst().writer(),
        chosen.stream().map(NodeRecord::replica).toList(),
        ackQuorum,
        new SegmentState.Open());
  }

  private final class Spread {
    private final int ackQuorum;
    private final List<NodeRecord> pool;
    private final List<NodeRecord> writers;
    private final int replicas;

    /// Leaders and copies of each node of the pool: in this topic, in all. Never iterated.
    private final Map<NodeId, int[]> counts = new HashMap<>();

    Spread(TopicRecord topic) {
      ackQuorum = topic.ackQuorum(state.takerCount());
      pool = pool();
      replicas = Math.max(ackQuorum, Math.min(topic.copies(state.takerCount()), pool.size()));
      List<NodeRecord> present = pool.stream().filter(node -> !isAvoided(node)).toList();
      writers = present.isEmpty() ? pool : present;
      for (NodeRecord node : pool) {
        counts.put(
            node.id(),
            new int[] {0, 0, state.load(node.id()).leaders(), state.load(node.id()).openCopies()});
      }
      for (PartitionRecord partition : topic.partitions()) {
        count(partition.last());
      }
    }

    /// Those who are there and do not drain; so few that the ack quorum is out of reach only
    /// together with those who drain, or all the same with those who are down: the partition is
    /// then writable when they come back.
    private List<NodeRecord> pool() {
      List<NodeRecord> best =
          nodes.stream().filter(node -> !node.isDraining() && !isAvoided(node)).toList();
      if (best.size() >= ackQuorum) {
        return best;
      }
      List<NodeRecord> present = nodes.stream().filter(node -> !isAvoided(node)).toList();
      if (present.size() >= ackQuorum) {
        return present;
      }
      List<NodeRecord> takers = nodes.stream().filter(node -> !node.isDraining()).toList();
      return takers.size() >= ackQuorum ? takers : nodes;
    }

    private boolean isAvoided(NodeRecord node) {
      return placing.avoid().contains(node.id());
    }

    private void count(SegmentRecord last) {
      int[] writer = counts.get(last.writer().node());
      if (writer != null) {
        writer[0]++;
      }
      for (ReplicaId replica : last.replicas()) {
        int[] holder = counts.get(replica.node());
        if (holder != null) {
          holder[1]++;
        }
      }
    }

    private int[] counts(NodeRecord node) {
      return Objects.requireNonNull(counts.get(node.id()));
    }

    List<SegmentRecord> place(int count) {
      List<SegmentRecord> segments = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        ReplicaAssignment assignment =
            placing.assigned().isEmpty()
                ? ReplicaAssignment.AUTOMATIC
                : ReplicaAssignment.of(placing.assigned().get(i));
        NodeRecord writer = Collections.min(writers, byLeaders(assignment));
        List<NodeRecord> chosen =
            RackSpread.around(
                writer,
                assignment.preferred(),
                pool,
                replicas,
                byReplicas(state.nextSegmentId() + i));
        segments.add(segment(i, chosen, ackQuorum));
        counts(writer)[0]++;
        counts(writer)[2]++;
        for (NodeRecord node : chosen) {
          counts(node)[1]++;
          counts(node)[3]++;
        }
      }
      return segments;
    }

    /// Both comparators run for every node and new partition, on the thread that also sends Raft's
    /// heartbeats. Chains of `thenComparing` take several times as long.
    private Comparator<NodeRecord> byLeaders(ReplicaAssignment assignment) {
      return (one, other) -> {
        int order = Integer.compare(assignment.rank(one.id()), assignment.rank(other.id()));
        if (order == 0) {
          order = compareCounts(one, other, 0, 2);
        }
        return order != 0 ? order : one.id().compareTo(other.id());
      };
    }

    private int compareCounts(NodeRecord one, NodeRecord other, int inTopic, int inAll) {
      int[] ofOne = counts(one);
      int[] ofOther = counts(other);
      int order = Integer.compare(ofOne[inTopic], ofOther[inTopic]);
      return order != 0 ? order : Integer.compare(ofOne[inAll], ofOther[inAll]);
    }

    /// Among equals the one that is drawn, another one for each segment: or whoever follows a node
    /// would get all its leaders when it dies.
    private Comparator<NodeRecord> byReplicas(long segment) {
      return (one, other) -> {
        int order = compareCounts(one, other, 1, 3);
        if (order == 0) {
          order =
              Long.compare(
                  Draw.of(segment, one.id().value()), Draw.of(segment, other.id().value()));
        }
        return order != 0 ? order : one.id().compareTo(other.id());
      };
    }
  }
}
