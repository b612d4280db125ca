package io.floe.simulation.cluster.scale;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.replica.ReplicatedMetadata;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.history.SegmentTraceWriter;
import io.floe.simulation.cluster.host.ClusterNetwork;
import io.floe.simulation.cluster.host.MetadataLog;
import io.floe.simulation.cluster.host.RaftGroup;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.scale.ScaleReport.Failure;
import io.floe.simulation.cluster.scale.ScaleReport.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Runs a large cluster with production settings and without random faults, and counts what it
/// costs to be idle and to lose a node.
///
/// The nodes are those of the cluster simulation, with Raft in place of the modelled metadata log.
/// They form a cluster in three racks, create the topics and acknowledge a batch in every
/// partition. After an idle period an observer is lost silently and returns. Then the metadata
/// leader crashes, and its peers get the crash signal. Each failing node has a batch in flight in
/// every partition that it leads.
///
/// The history checks every write, acknowledgement and seal as it happens, and all chains, logs and
/// replicas at the end.
///
/// Errors: `BrokenInvariant`. Source: `docs/evidence/large-cluster.md`.
public final class ScaleSimulation {
  private static final int REPLICATION_FACTOR = 3;
  private static final int RACKS = 3;
  private static final int TOPIC_PARTITIONS_MAX = 1_000;
  private static final long SECOND = 1_000 * World.MILLISECOND;

  /// An idle writer repeats its high watermark after pauses that double up to this one.
  private static final long IDLE_PERIOD_NANOS = 32 * SECOND;

  /// Longer than the shorter pauses together.
  private static final long IDLE_RAMP_NANOS = 36 * SECOND;

  private static final long SIGNAL_NANOS_MAX = 3 * World.MILLISECOND;
  private static final long POLL_NANOS = 10 * World.MILLISECOND;
  private static final long WAIT_NANOS_MAX = 300 * SECOND;

  private final Plan plan;
  private final Consumer<String> progress;
  private final World<ClusterFault> world;
  private final ClusterHistory history;
  private final List<SimulatedHost> nodes = new ArrayList<>();
  private final ClusterNetwork network;
  private final MetadataLog log;
  private final RaftGroup raft;
  private final SingleBatchProducer producer;

  /// The size of the cluster.
  ///
  /// @param seed decides the delays of messages and syncs
  public record Plan(long seed, int nodes, int partitions) {
    /// The voters and an observer.
    private static final int NODES_MIN = 4;

    public Plan {
      if (nodes < NODES_MIN || nodes > MetadataLimits.NODES_MAX) {
        throw new IllegalArgumentException(
            "there must be %d to %d nodes, not %d"
                .formatted(NODES_MIN, MetadataLimits.NODES_MAX, nodes));
      }
      if (partitions < nodes || partitions > MetadataLimits.CLUSTER_PARTITIONS_MAX) {
        throw new IllegalArgumentException(
            "there must be %d to %d partitions, not %d"
                .formatted(nodes, MetadataLimits.CLUSTER_PARTITIONS_MAX, partitions));
      }
    }
  }

  private ScaleSimulation(Plan plan, Consumer<String> progress) {
    this.plan = plan;
    this.progress = progress;
    world = new World<>(plan.seed(), ClusterFault.class, null);
    world.calmDown();
    history = new ClusterHistory(world, new SegmentTraceWriter(null));
    network = new ClusterNetwork(world, nodes, plan.nodes());
    log = new MetadataLog(world, history, nodes, null);
    for (int id = 1; id <= plan.nodes(); id++) {
      String rack = "rack-" + id % RACKS;
      nodes.add(new SimulatedHost(world, history, id, rack, nodes, network, log, null));
    }
    raft = new RaftGroup(world, nodes, network.traffic, log);
    producer = new SingleBatchProducer(world, nodes, log);
  }

  /// Runs a plan to its end.
  ///
  /// @param progress hears each stage as it begins
  public static ScaleReport run(Plan plan, Consumer<String> progress) {
    return new ScaleSimulation(plan, progress).run();
  }

  private ScaleReport run() {
    progress.accept("starting the nodes");
    nodes.forEach(node -> world.soon(SECOND, node::start));
    runUntil("every node serves", () -> nodes.stream().allMatch(SimulatedHost::isServing));
    runFor(2 * SECOND); // Until the nodes have all heard each other.
    progress.accept("creating the topics");
    createTopics();
    ReplicatedMetadata.Frozen metadata = raft.freeze();
    progress.accept("writing to every partition");
    forEachPartition((id, _) -> producer.produce(id));
    runUntil("every partition acknowledges a batch", producer::isIdle);
    progress.accept("idling");
    runFor(IDLE_RAMP_NANOS);
    Phase idle = measure(() -> runFor(IDLE_PERIOD_NANOS));
    progress.accept("losing an observer silently");
    SimulatedHost observer =
        nodes.get(raft.membership(leader()).observers().getLast().node().value() - 1);
    Failure observerFailure = fail(observer, observer::powerOff);
    progress.accept("restarting it");
    Phase restart = measure(() -> restart(observer));
    progress.accept("crashing the metadata leader");
    SimulatedHost leader = leader();
    Failure leaderFailure = fail(leader, () -> crash(leader));
    progress.accept("checking the invariants");
    log.checkNewest();
    forEachPartition(
        (id, partition) -> {
          history.checkLog(id, partition);
          history.checkCopies(id, partition, nodes);
        });
    return new ScaleReport(
        metadata, idle, observerFailure, restart, leaderFailure, history.clients.acks());
  }

  private SimulatedHost leader() {
    return Objects.requireNonNull(raft.leader());
  }

  private void createTopics() {
    SimulatedHost proposer = nodes.getLast();
    for (int first = 0; first < plan.partitions(); first += TOPIC_PARTITIONS_MAX) {
      var create =
          new MetadataCommand.CreateTopic(
              new TopicId(new UUID(1, first + 1L)),
              "topic-" + first / TOPIC_PARTITIONS_MAX,
              Math.min(TOPIC_PARTITIONS_MAX, plan.partitions() - first),
              REPLICATION_FACTOR,
              new TreeMap<>());
      proposer.metadataClient.proposeUntilAnswered(
          create,
          decision ->
              ClusterHistory.check(
                  decision instanceof Decision.Accepted, "liveness", "%s: %s", create, decision));
    }
    runUntil(
        "the topics exist", () -> log.newest().partitionCount() == plan.partitions() && isQuiet());
  }

  private void crash(SimulatedHost node) {
    node.powerOff();
    for (SimulatedHost peer : nodes) {
      if (peer.isServing()) {
        world.soon(SIGNAL_NANOS_MAX, peer.inThisLife(() -> peer.crashSignal(node)));
      }
    }
  }

  private Failure fail(SimulatedHost node, Runnable fault) {
    List<PartitionId> led = new ArrayList<>();
    forEachPartition(
        (id, partition) -> {
          if (partition.last().writer().node().equals(node.nodeId())) {
            led.add(id);
          }
        });
    Phase failover =
        measure(
            () -> {
              // The first batch is in flight when the node fails. Only a new writer gets the
              // second.
              led.forEach(id -> producer.produce(id, () -> producer.produce(id)));
              fault.run();
              runUntil("the partitions of " + node + " have new writers", producer::isIdle);
            });
    Phase repair =
        measure(() -> runUntil("the sealed segments are repaired", () -> isRepaired(led)));
    return new Failure(led.size(), failover, repair);
  }

  private void restart(SimulatedHost node) {
    node.start();
    runUntil(
        node + " is back",
        () ->
            isQuiet()
                && nodes.stream()
                    .allMatch(each -> each.livenessView().now().isLive(node.nodeId())));
  }

  private boolean isQuiet() {
    return nodes.stream().allMatch(node -> !node.isUp() || node.isQuiet());
  }

  private boolean isRepaired(List<PartitionId> partitions) {
    for (PartitionId id : partitions) {
      for (SegmentRecord segment : Objects.requireNonNull(log.newest().partition(id)).chain()) {
        if (segment.state() instanceof SegmentState.Sealed sealed && !isWhole(segment, sealed)) {
          return false;
        }
      }
    }
    return isQuiet();
  }

  private boolean isWhole(SegmentRecord segment, SegmentState.Sealed sealed) {
    return sealed.replicas().size() >= REPLICATION_FACTOR
        && sealed.replicas().stream()
            .allMatch(
                replica -> {
                  ReplicaFile file =
                      nodes.get(replica.node().value() - 1).store().file(segment.id());
                  return file != null && file.isSealed();
                });
  }

  private void forEachPartition(BiConsumer<PartitionId, PartitionRecord> action) {
    for (TopicRecord topic : log.newest().topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        action.accept(new PartitionId(topic.id(), partition.index()), partition);
      }
    }
  }

  private Phase measure(Runnable phase) {
    long startNanos = world.nowNanos();
    long commitsBefore = raft.commits();
    var _ = network.traffic.take();
    phase.run();
    return new Phase(
        world.nowNanos() - startNanos, raft.commits() - commitsBefore, network.traffic.take());
  }

  private void runUntil(String goal, BooleanSupplier isReached) {
    long deadlineNanos = world.nowNanos() + WAIT_NANOS_MAX;
    while (!isReached.getAsBoolean()) {
      ClusterHistory.check(
          world.nowNanos() < deadlineNanos, "liveness", "timed out waiting until %s", goal);
      runFor(POLL_NANOS);
    }
  }

  private void runFor(long nanos) {
    long endNanos = world.nowNanos() + nanos;
    world.after(nanos, () -> {});
    while (world.nowNanos() < endNanos) {
      world.step();
    }
  }
}
