package io.floe.simulation.cluster;

import io.floe.consensus.node.HandOver;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.StopPlan;
import io.floe.model.PartitionId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.simulation.World;
import io.floe.simulation.cluster.bug.BuggyNodeRules;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.writer.WriterShell;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// Stops nodes after a [HandOver]. Under faults a handover promises nothing beyond the usual
/// invariants. Without faults it must move every partition before its deadline.
///
/// The wait for redirected producers and the drain of appends are not simulated.
final class ControlledStops {
  private static final long CHECK_NANOS = 10 * World.MILLISECOND;
  private static final long REPEAT_NANOS = 30 * World.MILLISECOND;
  private static final long TIMEOUT_NANOS = 400 * World.MILLISECOND;

  /// Longer than a node stays deprioritized after a fault.
  private static final long RECOVERY_NANOS = 300 * World.MILLISECOND;

  private final ClusterSimulation cluster;
  private final World<ClusterFault> world;

  /// The last incarnation of each node that began to stop.
  private final Map<Integer, Long> stopping = new TreeMap<>();

  ControlledStops(ClusterSimulation cluster) {
    this.cluster = cluster;
    world = cluster.world;
  }

  void begin(SimulatedHost node) {
    if (node.isServing() && !isStopping(node)) {
      stopping.put(node.id, node.life());
      world.tell(() -> node + ": begins to stop");
      node.inThisLife(new Stop(node)::check).run();
    }
  }

  private boolean isStopping(SimulatedHost node) {
    return Objects.equals(stopping.get(node.id), node.life());
  }

  /// Stops a partition's leader in a settled cluster, perhaps just as its writer rolls.
  void stopWithoutFaults() {
    runUntil(world.nowNanos() + RECOVERY_NANOS);
    PartitionId id = new PartitionId(ClusterSimulation.TOPIC, 0);
    PartitionRecord partition = Objects.requireNonNull(cluster.partitions().get(id));
    SimulatedHost node = cluster.nodes.get(partition.last().writer().node().value() - 1);
    node.run(() -> Objects.requireNonNull(node.writer(id)).roll("drawn", null));
    runUntil(world.nowNanos() + world.below(4) * World.MILLISECOND);
    begin(node);
    while (isStopping(node)) {
      cluster.step();
    }
  }

  private void runUntil(long nanos) {
    while (world.nowNanos() < nanos) {
      cluster.step();
    }
  }

  private final class Stop implements HandOver.Effects {
    private final SimulatedHost node;
    private final HandOver core;
    private final boolean isUndisturbed = world.isCalm();

    Stop(SimulatedHost node) {
      this.node = node;
      core =
          new HandOver(
              node.writerId(), world.nowNanos() + TIMEOUT_NANOS, 0, new BuggyNodeRules(node), this);
    }

    void check() {
      // The stop notice. It is renewed, because the simulator shortens its life.
      for (SimulatedHost other : cluster.nodes) {
        if (other != node && !cluster.network.isCut(node.id, other.id)) {
          other.livenessView().deprioritized().stopping(node.nodeId(), world.nowNanos());
        }
      }
      LivenessView view = node.livenessView().now().with(node.metadata());
      var now =
          new HandOver.Check(
              view,
              Set.copyOf(view.live()),
              node.livenessView().deprioritized().stopping(world.nowNanos()),
              !node.isMetadataAway(),
              0,
              world.nowNanos());
      if (core.check(now)) {
        node.crash(false);
      } else {
        world.after(CHECK_NANOS, node.inThisLife(this::check));
      }
    }

    /// Repeats the request, as `PartitionRouter` does.
    @Override
    public void roll(StopPlan.Move move) {
      PartitionRecord partition = node.metadata().partition(move.partition());
      if (partition != null && partition.last().id().equals(move.segment())) {
        WriterShell writer = node.writing.writerOf(move.segment());
        if (writer != null && writer.isLive()) {
          writer.roll("the node stops", move.writer());
        }
        world.after(REPEAT_NANOS, node.inThisLife(() -> roll(move)));
      }
    }

    @Override
    public void ended(int requested, int left) {
      if (requested > left) {
        world.count(ClusterFault.HANDED_OVER);
      }
      if (isUndisturbed) {
        cluster
            .partitions()
            .forEach(
                (id, partition) ->
                    ClusterHistory.check(
                        !partition.last().writer().equals(node.writerId()),
                        "handover",
                        "%s stops while it leads partition %s",
                        node,
                        id));
      }
    }
  }
}
