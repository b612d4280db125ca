package io.floe.consensus.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.CreateTopic;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpen;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataInvariants;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A cluster's metadata in a test of planners, with who is believed live.
public final class PlacementCluster {
  MetadataState state = MetadataState.EMPTY;
  public final TreeSet<NodeId> live = new TreeSet<>();
  final TreeSet<NodeId> gone = new TreeSet<>();

  /// By node, the open segments whose copies there are late.
  public final TreeMap<NodeId, SortedSet<SegmentId>> late = new TreeMap<>();

  /// Nodes without room, and why.
  public final TreeMap<NodeId, String> full = new TreeMap<>();

  /// Live nodes that say nothing of themselves.
  public final TreeSet<NodeId> silent = new TreeSet<>();

  /// Hears the state after each entry, and the entry's events.
  BiConsumer<MetadataState, List<MetadataEvent>> onEntry = (_, _) -> {};

  /// Nodes 0 to `nodes - 1`, all live, without racks.
  public static PlacementCluster of(int nodes) {
    String[] racks = new String[nodes];
    return ofRacks(racks);
  }

  public static PlacementCluster ofRacks(@Nullable String... racks) {
    PlacementCluster cluster = new PlacementCluster();
    cluster.apply(new MetadataCommand.FoundCluster("c"));
    for (int id = 0; id < racks.length; id++) {
      cluster.register(id, 100 + id, 1, racks[id]);
    }
    return cluster;
  }

  public void register(int id, long store, long process, @Nullable String rack) {
    apply(
        MetadataCommand.RegisterNode.over(
            state.node(new NodeId(id)),
            new NodeRecord(
                new NodeId(id),
                new StoreIncarnation(store),
                new ProcessIncarnation(process),
                "host-" + id,
                9092,
                rack,
                "host-" + id,
                7000,
                false)));
    live.add(new NodeId(id));
  }

  /// What the job's target proposes when it holds the whole segment.
  MetadataCommand offer(RepairJob job) {
    PartitionRecord partition = Objects.requireNonNull(state.partition(job.partition()));
    SegmentState.Sealed now =
        (SegmentState.Sealed) partition.chain().get(partition.indexOf(job.segment())).state();
    return MetadataCommand.ReplaceReplica.offering(
        state.featureLevel(),
        job.partition(),
        job.segment(),
        new SegmentState.Sealed(
            job.endOffset(), job.digest(), job.expected(), false, now.revision()),
        job.remove(),
        job.target(),
        Objects.requireNonNull(state.node(job.target().node())).process());
  }

  public void apply(MetadataCommand command) {
    Decision decision = MetadataMachine.decide(state, command);
    if (!(decision instanceof Decision.Accepted accepted)) {
      throw new AssertionError(command + " → " + decision);
    }
    accepted
        .events()
        .forEach(
            event -> {
              MetadataState before = state;
              state = MetadataMachine.apply(before, event);
              MetadataInvariants.checkStep(before, state);
            });
    onEntry.accept(state, accepted.events());
  }

  /// Null when it was applied.
  @Nullable Refusal tryApply(MetadataCommand command) {
    if (MetadataMachine.decide(state, command) instanceof Decision.Refused refused) {
      return refused.refusal();
    }
    apply(command);
    return null;
  }

  public void topic(int number, int partitions, int factor, String... configs) {
    topic(number, "t" + number, partitions, factor, configs);
  }

  public void topic(int number, String name, int partitions, int factor, String... configs) {
    TreeMap<String, String> settings = new TreeMap<>();
    for (int i = 0; i < configs.length; i += 2) {
      settings.put(configs[i], configs[i + 1]);
    }
    List<NodeId> down =
        state.nodes().stream().map(NodeRecord::id).filter(id -> !live.contains(id)).toList();
    apply(
        new CreateTopic(
            topicId(number),
            name,
            partitions,
            factor,
            settings,
            MetadataCommand.Placing.avoiding(down)));
  }

  /// Changes how many copies a topic is to have.
  void copies(int topic, int number) {
    apply(new MetadataCommand.AlterTopicConfigs(topicId(topic), -1, List.of(), number));
  }

  public static TopicId topicId(int number) {
    return new TopicId(new UUID(1, number));
  }

  public static PartitionId partition(int topic, int index) {
    return new PartitionId(topicId(topic), index);
  }

  public static NodeId node(int id) {
    return new NodeId(id);
  }

  public LivenessView livenessView() {
    return new LivenessView(state, live, gone);
  }

  /// Every node names all that is late: of a segment only its writer's word counts.
  public ClusterStatus status() {
    ClusterStatus status = ClusterStatus.UNKNOWN;
    for (NodeId node : live) {
      if (!silent.contains(node)) {
        status = status.with(node, new NodeStatus(full.get(node), late), 0);
      }
    }
    return status;
  }

  NodeRecord record(int id) {
    NodeRecord record = state.node(new NodeId(id));
    if (record == null) {
      throw new AssertionError("no node " + id);
    }
    return record;
  }

  PartitionRecord record(PartitionId id) {
    PartitionRecord record = state.partition(id);
    if (record == null) {
      throw new AssertionError("no partition " + id);
    }
    return record;
  }

  public SegmentRecord last(PartitionId id) {
    return record(id).last();
  }

  /// Stops a node; its segments stay as they are.
  public void stop(int id) {
    live.remove(new NodeId(id));
  }

  /// Starts it again as the next process of its store.
  void start(int id) {
    NodeRecord record = record(id);
    register(id, record.store().value(), record.process().value() + 1, record.rack());
    gone.remove(new NodeId(id));
  }

  /// Seals the last segment at an end and opens what was planned.
  public void seal(PartitionId id, NextPlacement next, long end, List<ReplicaId> finals) {
    assertThat(next).isInstanceOf(NextSegment.class);
    SegmentRecord last = last(id);
    long attempt = last.state() instanceof SegmentState.Sealing sealing ? sealing.attempt() : 0;
    apply(
        new SealAndOpen(
            List.of(((NextSegment) next).item(id, last.id(), attempt, end, 7, false, finals))));
  }

  /// A roll as its writer makes it, with all live replicas caught up.
  public NextPlacement roll(PartitionId id, long more) {
    SegmentRecord last = last(id);
    List<ReplicaId> good = last.replicas().stream().filter(livenessView()::isGood).toList();
    NextPlacement next = new SuccessorPlanner(livenessView()).onRoll(id, good);
    if (next instanceof NextSegment) {
      seal(id, next, last.baseOffset() + more, good);
    }
    return next;
  }

  public List<Integer> nodesOf(PartitionId id) {
    return last(id).replicas().stream().map(replica -> replica.node().value()).toList();
  }

  public int writerOf(PartitionId id) {
    return last(id).writer().node().value();
  }
}
