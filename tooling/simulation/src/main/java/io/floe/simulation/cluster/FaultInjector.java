package io.floe.simulation.cluster;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.simulation.World;
import io.floe.simulation.cluster.compaction.ClusterCompaction;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.host.ClusterNetwork;
import io.floe.simulation.cluster.host.MetadataLog;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.writer.WriterShell;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/// Draws the faults and operator actions of a [ClusterSimulation], and ends them.
final class FaultInjector {
  private static final long AWAY_NANOS = 500 * World.MILLISECOND;
  private static final long UNINFORMED_NANOS = 400 * World.MILLISECOND;
  private static final long LAG_NANOS = 20 * World.MILLISECOND;
  private static final long FORCED_AFTER_NANOS = 150 * World.MILLISECOND;

  private final ClusterSimulation cluster;
  private final ClusterSimulation.Plan plan;
  private final World<ClusterFault> world;
  private final List<SimulatedHost> nodes;
  private final ClusterNetwork network;
  private final MetadataLog log;
  private final CrashSignals crashSignals;

  FaultInjector(ClusterSimulation cluster) {
    this.cluster = cluster;
    plan = cluster.plan;
    world = cluster.world;
    nodes = cluster.nodes;
    network = cluster.network;
    log = cluster.log;
    crashSignals = new CrashSignals(world, nodes, network);
  }

  private boolean strikes(int oneIn) {
    return world.strikes(cluster.mildness * oneIn);
  }

  /// Half of the time the writer of a partition: it has most to lose.
  private SimulatedHost anyone() {
    if (world.below(2) == 0) {
      PartitionRecord partition =
          Objects.requireNonNull(
              log.newest()
                  .partition(
                      new PartitionId(
                          ClusterSimulation.TOPIC, world.below(cluster.partitionCount))));
      return nodes.get(partition.last().writer().node().value() - 1);
    }
    return nodes.get(world.below(nodes.size()));
  }

  void disturb() {
    if (strikes(400)) {
      anyone().crash(false);
    }
    if (strikes(500)) {
      anyone().crash(true);
    }
    if (strikes(4_000)) {
      world.count(ClusterFault.POWER_LOST_EVERYWHERE);
      nodes.forEach(node -> node.crash(true));
    }
    if (strikes(500)) {
      anyone().pause((1L + world.below(400)) * World.MILLISECOND);
    }
    if (strikes(500)) {
      network.cut(1 + nodes.indexOf(anyone()));
    }
    if (strikes(900)) {
      log.goAway((1L + world.below(300)) * World.MILLISECOND);
    }
    if (strikes(500)) {
      breakSession();
    }
    if (strikes(500)) {
      world.count(ClusterFault.SLOW_DISK);
      anyone().store().slowDown((1L + world.below(300)) * World.MILLISECOND);
    }
    if (strikes(90)) {
      roll();
    }
    if (cluster.isRecovered) {
      return;
    }
    if (plan.special() == ClusterSimulation.Special.FORCED_SEALS && world.strikes(300)) {
      loseQuorum();
    }
    if (plan.special() == ClusterSimulation.Special.UNINFORMED_WRITERS && world.strikes(40)) {
      moveUnheard();
    }
    if (plan.special() == ClusterSimulation.Special.HARD_SEALS && world.strikes(200)) {
      loseWriterAndDamageFollower();
    }
    if (plan.special() == ClusterSimulation.Special.HARD_SEALS && world.strikes(600)) {
      sealBehindTheWriter();
    }
    if (plan.special() == ClusterSimulation.Special.CRASH_SIGNALS) {
      crashSignals.check();
      if (strikes(100)) {
        crashSignals.reject(anyone());
      }
    }
    if (plan.special() == ClusterSimulation.Special.HANDOVERS && world.strikes(80)) {
      cluster.stops.begin(anyone());
    }
    if (plan.special() == ClusterSimulation.Special.DRAINS && world.strikes(150)) {
      drainAnother();
    }
    if (plan.special() == ClusterSimulation.Special.ASSIGNMENTS && world.strikes(250)) {
      cluster.reassigner.act();
    }
    if (plan.special() == ClusterSimulation.Special.ASSIGNMENTS && world.strikes(1_000)) {
      drainAnother();
    }
    if (plan.special() == ClusterSimulation.Special.TRIMS && world.strikes(30)) {
      trim();
    }
    if (cluster.transactions != null) {
      disturbTransactions();
    }
    if (cluster.compaction != null) {
      disturbCompaction(cluster.compaction);
    }
    if (strikes(700)) {
      wipe(anyone());
    }
    if (strikes(150)) {
      flip(anyone());
    }
  }

  /// So many copies of an open segment are away that nobody can tell its end; after a while an
  /// operator gives them up. They come back later, with what they had.
  private void loseQuorum() {
    PartitionId id =
        new PartitionId(ClusterSimulation.TOPIC, world.below(ClusterSimulation.PARTITIONS));
    SegmentRecord last = Objects.requireNonNull(log.newest().partition(id)).last();
    int stay = last.replicas().size() - last.ackQuorum(); // One less than Qr.
    int first = world.below(last.replicas().size());
    for (int i = 0; i < last.replicas().size() - stay; i++) {
      ReplicaId away = last.replicas().get((first + i) % last.replicas().size());
      nodes.get(away.node().value() - 1).keepDown(AWAY_NANOS);
    }
    world.after(
        FORCED_AFTER_NANOS,
        () -> {
          List<SimulatedHost> up = nodes.stream().filter(SimulatedHost::isServing).toList();
          if (!up.isEmpty()) {
            SimulatedHost node = up.get(world.below(up.size()));
            node.inThisLife(() -> node.seals().force(id)).run();
          }
        });
  }

  /// A node wrongly takes a writer for dead. Its fence reaches the writer before the metadata does.
  private void sealBehindTheWriter() {
    PartitionId id =
        new PartitionId(ClusterSimulation.TOPIC, world.below(ClusterSimulation.PARTITIONS));
    SegmentRecord last = Objects.requireNonNull(log.newest().partition(id)).last();
    SimulatedHost writer = nodes.get(last.writer().node().value() - 1);
    SimulatedHost sealer = nodes.get(world.below(nodes.size()));
    if (sealer != writer && sealer.isServing()) {
      writer.metadataClient.keepUninformed(LAG_NANOS);
      SegmentDescription segment = SegmentDescription.of(id, last);
      sealer.inThisLife(() -> sealer.seals().writerEnded(segment, "a false suspicion")).run();
    }
  }

  /// Leaves the last acknowledged records readable only on a node that is down. Half of the time
  /// the third replica has them too.
  private void loseWriterAndDamageFollower() {
    PartitionId id =
        new PartitionId(ClusterSimulation.TOPIC, world.below(ClusterSimulation.PARTITIONS));
    SegmentRecord last = Objects.requireNonNull(log.newest().partition(id)).last();
    List<SimulatedHost> followers = new ArrayList<>(nodes);
    SimulatedHost writer = followers.remove(last.writer().node().value() - 1);
    SimulatedHost victim = followers.remove(world.below(followers.size()));
    if (world.below(2) == 0) {
      network.isolate(followers.getFirst().nodeId().value(), LAG_NANOS);
    }
    world.after(
        LAG_NANOS,
        () -> {
          ReplicaFile file = victim.store().file(last.id());
          boolean isUndisturbed = !world.isCalm() && nodes.stream().allMatch(SimulatedHost::isUp);
          if (isUndisturbed && file != null && !file.isSealed() && cluster.losses.mayLose(victim)) {
            flip(victim, file);
            writer.keepDown(AWAY_NANOS);
          }
        });
  }

  /// These faults stay frequent in mild runs, where transactions follow each other closely.
  private void disturbTransactions() {
    if (world.strikes(400)) {
      trim();
    }
    if (world.strikes(600)) {
      roll();
    }
    if (world.strikes(6_000)) {
      // The node hears neither its peers nor the metadata, so it goes on as a deposed leader.
      SimulatedHost node = anyone();
      node.metadataClient.keepUninformed(UNINFORMED_NANOS);
      network.isolate(node.nodeId().value(), UNINFORMED_NANOS);
    }
  }

  /// These faults stay frequent in mild runs, where passes follow each other closely.
  private void disturbCompaction(ClusterCompaction running) {
    running.disturb();
    if (world.strikes(800)) {
      trim();
    }
    if (world.strikes(1_500)) {
      roll();
    }
  }

  private void moveUnheard() {
    PartitionId id =
        new PartitionId(ClusterSimulation.TOPIC, world.below(ClusterSimulation.PARTITIONS));
    SegmentRecord last = Objects.requireNonNull(log.newest().partition(id)).last();
    int first = world.below(last.replicas().size());
    for (int i = 0; i < last.ackQuorum(); i++) {
      ReplicaId replica = last.replicas().get((first + i) % last.replicas().size());
      nodes.get(replica.node().value() - 1).metadataClient.keepUninformed(UNINFORMED_NANOS);
    }
    roll(id, true);
  }

  /// One node at a time.
  private void drainAnother() {
    int next = world.below(nodes.size() + 1);
    endDrains();
    if (next < nodes.size()) {
      world.count(ClusterFault.NODE_DRAINED);
      log.run(new MetadataCommand.SetDraining(nodes.get(next).nodeId(), true));
    }
  }

  private void endDrains() {
    for (NodeRecord node : List.copyOf(log.newest().nodes())) {
      if (node.isDraining()) {
        log.run(new MetadataCommand.SetDraining(node.id(), false));
      }
    }
  }

  private void breakSession() {
    SimulatedHost one = nodes.get(world.below(nodes.size()));
    SimulatedHost other = nodes.get(world.below(nodes.size()));
    if (one != other && one.isUp() && other.isUp()) {
      world.count(ClusterFault.SESSION_BROKEN);
      one.inThisLife(() -> one.session(1 + nodes.indexOf(other), false)).run();
      other.inThisLife(() -> other.session(1 + nodes.indexOf(one), false)).run();
      one.connect(other);
    }
  }

  private void roll() {
    PartitionId partition =
        new PartitionId(ClusterSimulation.TOPIC, world.below(cluster.partitionCount));
    roll(partition, world.below(3) == 0);
  }

  private void roll(PartitionId partition, boolean toAnother) {
    PartitionRecord record = Objects.requireNonNull(log.newest().partition(partition));
    SimulatedHost node = nodes.get(record.last().writer().node().value() - 1);
    node.inThisLife(
            () -> {
              WriterShell writer = node.writer(partition);
              if (writer != null) {
                writer.roll("drawn", toAnother ? anotherLive(node) : null);
              }
            })
        .run();
  }

  /// Any other node that seems to be up, with a copy or without.
  private @Nullable NodeId anotherLive(SimulatedHost node) {
    List<NodeId> live = new ArrayList<>(node.livenessView().now().live());
    live.remove(node.nodeId());
    return live.isEmpty() ? null : live.get(world.below(live.size()));
  }

  /// Deletes records as a user does, and lets old ones go as retention does: up to any committed
  /// offset, by the word of whoever believes to be the writer.
  private void trim() {
    if (cluster.compaction != null && !cluster.compaction.isDeleting()) {
      return;
    }
    PartitionId id =
        new PartitionId(ClusterSimulation.TOPIC, world.below(ClusterSimulation.PARTITIONS));
    SimulatedHost node = anyone();
    LongBinaryOperator target =
        (begin, end) -> world.below(3) == 0 ? end : begin + world.below((int) (end - begin) + 1);
    node.inThisLife(() -> Trims.request(node, id, target)).run();
  }

  private void wipe(SimulatedHost victim) {
    if (cluster.losses.mayWipe(victim)) {
      victim.wipe();
    }
  }

  private void flip(SimulatedHost victim) {
    List<ReplicaFile> files = List.copyOf(victim.store().files.values());
    if (files.isEmpty() || !cluster.losses.mayLose(victim)) {
      return;
    }
    flip(victim, files.get(world.below(files.size())));
  }

  private void flip(SimulatedHost victim, ReplicaFile file) {
    if (victim.store().flip(file, world.below(2) == 0)) {
      world.count(
          file.isSealed() ? ClusterFault.BIT_FLIP_IN_SEALED : ClusterFault.BIT_FLIP_IN_OPEN);
      world.tell(() -> victim + ": a bit of " + file + " flips");
      if (!file.isSealed()) {
        victim.crash(world.below(2) == 0); // Nobody reads it before.
        if (world.below(2) == 0) {
          world.after(90 * World.MILLISECOND, () -> crashAgain(victim));
        }
      }
    }
  }

  /// What was found at the first start must be known at the second.
  private void crashAgain(SimulatedHost victim) {
    if (!world.isCalm()) {
      victim.crash(false);
    }
  }

  void heal() {
    world.tell(() -> "the faults end");
    world.calmDown();
    network.heal();
    log.comeBack();
    endDrains();
    for (SimulatedHost node : nodes) {
      node.resume();
      node.start();
    }
  }
}
