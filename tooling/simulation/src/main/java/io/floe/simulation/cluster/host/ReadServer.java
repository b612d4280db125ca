package io.floe.simulation.cluster.host;

import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.PartitionId;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.ClusterOutcome;
import io.floe.simulation.cluster.disk.ClusterStore;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.replica.ReplicaShell;
import io.floe.simulation.cluster.writer.WriterShell;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Serves consumers' reads on a [SimulatedHost].
public final class ReadServer {

  private final SimulatedHost host;
  private final World<ClusterFault> world;
  private final ClusterHistory history;
  private final ClusterStore store;

  ReadServer(SimulatedHost host) {
    this.host = host;
    world = host.world;
    history = host.history;
    store = host.store;
  }

  public void read(PartitionId pid, long offset, Consumer<SimulatedHost.ReadAnswer> onAnswer) {
    PartitionRecord partition = host.metadata().partition(pid);
    if (partition == null || !host.isServing()) {
      onAnswer.accept(new SimulatedHost.ReadAnswer.NotHere());
      return;
    }
    if (offset < partition.logStartOffset()) {
      world.count(ClusterFault.READ_BELOW_THE_LOG_START);
      onAnswer.accept(new SimulatedHost.ReadAnswer.OutOfRange(partition.logStartOffset()));
      return;
    }
    for (ForcedGap gap : partition.gaps()) {
      if (gap.fromOffset() <= offset && offset < gap.toOffset()) {
        onAnswer.accept(new SimulatedHost.ReadAnswer.Gap(gap.toOffset()));
        return;
      }
    }
    SegmentRecord found = partition.chain().get(0);
    for (SegmentRecord segment : partition.chain()) {
      if (segment.baseOffset() <= offset) {
        found = segment;
      }
    }
    SegmentDescription description = SegmentDescription.of(pid, found);
    ReplicaFile file = store.file(found.id());
    ReplicaShell copy = host.replicas.get(found.id());
    WriterShell own = host.writing.writerOf(found.id());
    long end = -1;
    if (found.state() instanceof SegmentState.Sealed sealed && file != null && file.isSealed()) {
      end = sealed.endOffset();
    } else if (copy != null) {
      end = copy.core.readableEnd();
    } else if (file != null && own != null) {
      end = Math.min(own.core.highWatermark(), file.syncedEnd());
    }
    if (file != null && offset < end) {
      serve(description, file, file.isSealed(), offset, end, onAnswer);
      return;
    }
    WriterShell writer = host.writing.writers.get(pid);
    if (writer != null && writer.isLive() && writer.record.id().equals(partition.last().id())) {
      writer.askLeadership(
          highWatermark ->
              onAnswer.accept(
                  highWatermark < 0
                      ? new SimulatedHost.ReadAnswer.NotHere()
                      : offset > highWatermark
                          ? new SimulatedHost.ReadAnswer.OutOfRange(partition.logStartOffset())
                          : new SimulatedHost.ReadAnswer.Nothing()));
    } else {
      onAnswer.accept(
          end < 0
              ? new SimulatedHost.ReadAnswer.NotHere()
              : new SimulatedHost.ReadAnswer.Nothing());
    }
  }

  private void serve(
      SegmentDescription segment,
      ReplicaFile file,
      boolean isSealed,
      long offset,
      long end,
      Consumer<SimulatedHost.ReadAnswer> onAnswer) {
    List<StoredBatch> batches = new ArrayList<>();
    for (StoredBatch batch : file.batches) {
      if (batch.endOffset() > offset && batch.endOffset() <= end && batches.size() < 4) {
        if (file.bad.contains(batch.baseOffset())) {
          world.count(ClusterFault.READ_OF_DAMAGED);
          break;
        }
        batches.add(batch);
      }
    }
    if (isSealed) {
      world.count(ClusterFault.READ_OF_SEALED);
    } else if (segment.writer().equals(host.writerId())) {
      world.count(ClusterFault.READ_FROM_WRITER);
    } else {
      world.count(ClusterFault.READ_FROM_FOLLOWER);
    }
    if (!isSealed && !batches.isEmpty() && !isRecoverable(segment)) {
      history.outcome(ClusterOutcome.READ_WITHOUT_A_RECOVERY_QUORUM);
    }
    batches.forEach(batch -> history.trace.served(host.id, segment.id(), batch.endOffset()));
    onAnswer.accept(
        batches.isEmpty()
            ? new SimulatedHost.ReadAnswer.NotHere()
            : new SimulatedHost.ReadAnswer.Batches(segment, batches));
  }

  /// Whether so many copies are up that a seal can find the end of a segment.
  public boolean isRecoverable(SegmentDescription segment) {
    long up =
        segment.replicas().stream()
            .filter(
                replica -> {
                  SimulatedHost node = host.nodes.get(replica.node().value() - 1);
                  return node.isUp && node.replica().equals(replica);
                })
            .count();
    return up >= segment.replicas().size() - segment.ackQuorum() + 1;
  }
}
