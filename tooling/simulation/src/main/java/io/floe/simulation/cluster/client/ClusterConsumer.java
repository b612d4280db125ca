package io.floe.simulation.cluster.client;

import io.floe.model.PartitionId;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.host.SimulatedHost.ReadAnswer;
import java.util.List;

/// A consumer of one partition that asks any node, now and then again for what it has read, and now
/// and then beyond the end.
public final class ClusterConsumer {
  private static final long PAUSE_NANOS_MAX = 10 * World.MILLISECOND;

  private static final int REREAD_MAX = 100;

  private final World<ClusterFault> world;
  private final ClusterHistory history;
  private final List<SimulatedHost> nodes;
  private final PartitionId partition;
  private long position;

  public ClusterConsumer(
      World<ClusterFault> world,
      ClusterHistory history,
      List<SimulatedHost> nodes,
      PartitionId partition) {
    this.world = world;
    this.history = history;
    this.nodes = nodes;
    this.partition = partition;
    world.soon(PAUSE_NANOS_MAX, this::tick);
  }

  public long position() {
    return position;
  }

  private void tick() {
    world.soon(PAUSE_NANOS_MAX, this::tick);
    SimulatedHost node = nodes.get(world.below(nodes.size()));
    long offset = position;
    if (world.strikes(4) && position > 0) {
      // Behind a gap that an operator forced, offsets are large.
      offset =
          position <= Integer.MAX_VALUE
              ? world.below((int) position)
              : position - world.below(REREAD_MAX);
    } else if (world.strikes(20)) {
      offset = position + 1_000;
    }
    if (node.isUp()) {
      ask(node, offset);
    }
  }

  private void ask(SimulatedHost node, long offset) {
    long exposed = history.exposedEnd(partition);
    node.inThisLife(
            () -> node.reads.read(partition, offset, answer -> hear(offset, exposed, answer)))
        .run();
  }

  private void hear(long offset, long exposedWhenAsked, ReadAnswer answer) {
    switch (answer) {
      case ReadAnswer.Batches read -> {
        for (StoredBatch batch : read.batches()) {
          history.clients.read(read.segment(), batch);
          if (batch.baseOffset() <= position) {
            position = Math.max(position, batch.endOffset());
          }
        }
      }
      case ReadAnswer.OutOfRange outside -> {
        world.count(ClusterFault.OUT_OF_RANGE_ANSWERED);
        history.clients.outOfRange(partition, offset, exposedWhenAsked);
        if (offset == position && outside.logStart() > position) {
          position = outside.logStart();
        }
      }
      case ReadAnswer.Gap gap -> {
        history.clients.crossed(partition, offset, gap.toOffset());
        if (offset == position) {
          position = gap.toOffset();
        }
      }
      case ReadAnswer.Nothing nothing -> {}
      case ReadAnswer.NotHere elsewhere -> {}
    }
  }
}
