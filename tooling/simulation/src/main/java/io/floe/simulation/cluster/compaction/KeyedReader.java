package io.floe.simulation.cluster.compaction;

import io.floe.model.PartitionId;
import io.floe.model.batch.BatchKind;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.host.SimulatedHost;
import java.util.ArrayList;
import java.util.List;

/// Restores a table from a compacted partition again and again, as Kafka Streams does. It reads
/// from the log start to the open segment, a few batches at a time and from any node.
///
/// It learns how transactions ended from the [OriginalLog]. [CommittedConsumer] runs the lookup.
final class KeyedReader {
  private static final long FAST_NANOS_MAX = 4 * World.MILLISECOND;
  private static final long SLOW_NANOS_MAX = 30 * World.MILLISECOND;

  private final ClusterCompaction cluster;
  private final World<ClusterFault> world;
  private final PartitionId id;
  private final List<KeyedRecord> read = new ArrayList<>();
  private OriginalLog original = new OriginalLog(List.of());
  private long position;
  private long oldestGeneration;
  private long pauseNanosMax;

  KeyedReader(ClusterCompaction cluster, World<ClusterFault> world, PartitionId id) {
    this.cluster = cluster;
    this.world = world;
    this.id = id;
    restart();
    world.soon(SLOW_NANOS_MAX, this::tick);
  }

  void restart() {
    read.clear();
    position = cluster.newest(id).logStartOffset();
    oldestGeneration = Long.MAX_VALUE;
    pauseNanosMax = world.below(4) == 0 ? SLOW_NANOS_MAX : FAST_NANOS_MAX;
  }

  private void tick() {
    if (!read.isEmpty() && position >= cluster.newest(id).last().baseOffset()) {
      cluster.history.readerFinished(id, read, position, oldestGeneration);
      restart();
      world.soon(SLOW_NANOS_MAX, this::tick);
      return;
    }
    world.soon(pauseNanosMax, this::tick);
    SimulatedHost node = cluster.nodes.get(world.below(cluster.nodes.size()));
    PartitionRecord partition = node.metadata().partition(id);
    if (partition == null || !node.isServing() || node.isPaused()) {
      return;
    }
    position = Math.max(position, partition.logStartOffset());
    node.run(
        () ->
            node.reads.read(
                id,
                position,
                answer -> {
                  if (answer instanceof SimulatedHost.ReadAnswer.Batches found) {
                    take(found.batches(), partition.compaction());
                  } else if (answer instanceof SimulatedHost.ReadAnswer.Gap gap) {
                    position = gap.toOffset();
                  }
                }));
  }

  private void take(List<StoredBatch> batches, CompactionState state) {
    oldestGeneration = Math.min(oldestGeneration, state.generation());
    for (StoredBatch batch : batches) {
      OriginalLog.Status status =
          batch.info().kind() == BatchKind.TRANSACTIONAL && batch.endOffset() > state.cleanOffset()
              ? statusAt(batch.baseOffset())
              : OriginalLog.Status.VISIBLE;
      if (status == OriginalLog.Status.UNDECIDED) {
        return;
      }
      if (status == OriginalLog.Status.VISIBLE) {
        batch.records().stream().filter(each -> each.offset() >= position).forEach(read::add);
      }
      position = batch.endOffset();
    }
  }

  private OriginalLog.Status statusAt(long offset) {
    OriginalLog.Entry entry = original.at(offset);
    if (entry == null || entry.status() == OriginalLog.Status.UNDECIDED) {
      original = cluster.history.original(id);
      entry = original.at(offset);
    }
    return entry == null ? OriginalLog.Status.UNDECIDED : entry.status();
  }
}
