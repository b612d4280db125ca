package io.floe.simulation.cluster.bug;

import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.core.replica.ReplicaEvent;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.core.replica.ReplicaState;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.simulation.World;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.host.ClusterNetwork;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.replica.ReplicaShell;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The bugs that a simulation plants in a node's handling of its replicas and producer state.
public final class PlantedBugs {
  private static final long LATE_RECOVERY_NANOS_MAX = 400 * World.MILLISECOND;

  private final SimulatedHost node;
  private final List<SimulatedHost> nodes;

  /// Deliveries of recovery requests that wait until this node reports for a later attempt.
  private final Map<SegmentId, Runnable> heldBack = new TreeMap<>();

  public PlantedBugs(SimulatedHost node, List<SimulatedHost> nodes) {
    this.node = node;
    this.nodes = nodes;
  }

  /// The replica that gets a fence.
  public ReplicaShell beforeFence(ReplicaShell replica, Map<SegmentId, ReplicaShell> replicas) {
    if (node.bug != ClusterBug.TRUNCATED_BEFORE_THE_SEAL
        || replica.core.state() != ReplicaState.OPEN
        || replica.core.durableEnd() != replica.core.acceptedEnd()
        || replica.segment.writer().equals(node.writerId())) {
      return replica;
    }
    ReplicaShell shorter = truncated(replica);
    replicas.put(replica.segment.id(), shorter);
    shorter.step(new ReplicaEvent.Opened());
    return shorter;
  }

  /// Drops what it does not know to be committed, as logs with a leader do.
  private ReplicaShell truncated(ReplicaShell copy) {
    ReplicaFile file = node.store().create(copy.segment);
    file.cut(file.countTo(copy.core.highWatermark()));
    long end = file.endOffset();
    file.journalEnd = end;
    file.recordedEnd = end;
    file.damaged = List.of();
    file.inDoubt = List.of();
    node.history.cut(copy.segment, node.replica(), end);
    return new ReplicaShell(
        node,
        copy.segment,
        false,
        new ReplicaStart(
            true, true, end, file.digestOf(file.synced), end, List.of(), List.of(), 0));
  }

  /// Delays a first attempt's recovery request until a later attempt has fenced its target. A
  /// replica that ignores attempts then takes it, which random delays alone almost never show.
  ///
  /// @return whether the caller must not send it
  public boolean holdsBack(ReplicationMessage.Recover message, NodeId to) {
    if (node.bug != ClusterBug.RECOVERY_WRITE_OF_AN_OLDER_ATTEMPT || message.attempt() > 1) {
      return false;
    }
    SimulatedHost target = nodes.get(to.value() - 1);
    target.bugs.heldBack.put(
        message.segment(),
        () -> target.receive(node.nodeId().value(), message, ClusterNetwork.Payload.NONE));
    return true;
  }

  public void afterReport(ReplicationMessage.FenceReport report) {
    Runnable delivery = report.attempt() > 1 ? heldBack.remove(report.segment()) : null;
    if (delivery != null) {
      node.later(delivery);
    }
  }

  /// Lets a recovery write arrive again, later and with its bytes, when the copy that they are of
  /// may be gone.
  public void sendLate(ReplicationMessage.Recover message, NodeId to) {
    ReplicaFile source = nodes.get(message.source().value() - 1).store().file(message.segment());
    if (source != null) {
      List<StoredBatch> bytes =
          List.copyOf(source.batches.subList(0, source.countTo(message.endOffset())));
      node.world.soon(
          LATE_RECOVERY_NANOS_MAX,
          () -> nodes.get(to.value() - 1).bugs.writeIntoClosed(message.segment(), bytes));
    }
  }

  /// What no closed copy does: it takes a recovery write.
  private void writeIntoClosed(SegmentId segment, List<StoredBatch> bytes) {
    ReplicaFile file = node.store().file(segment);
    if (node.isUp() && file != null && file.isSealed()) {
      for (StoredBatch batch : bytes) {
        if (batch.baseOffset() == file.endOffset()) {
          node.store().append(file, batch);
        }
      }
    }
  }

  /// The table as a planted bug has it.
  public byte[] asBug(byte[] table, long baseOffset) {
    if (node.bug != ClusterBug.PRODUCER_STATE_MISSING || baseOffset == 0) {
      return table;
    }
    ProducerState empty = new ProducerState();
    empty.replay(
        new BatchInfo(
            BatchHeader.SIZE_BYTES,
            (int) baseOffset,
            0,
            BatchHeader.NO_PRODUCER_ID,
            (short) -1,
            -1),
        0);
    return empty.encode();
  }

  /// The segment as a planted bug describes it to a new leader's core.
  public SegmentRecord asBug(SegmentRecord segment) {
    if (node.bug != ClusterBug.EPOCH_KEPT_BY_A_NEW_PROCESS || segment.epoch() <= 1) {
      return segment;
    }
    return new SegmentRecord(
        segment.id(),
        segment.epoch() - 1,
        segment.baseOffset(),
        segment.writer(),
        segment.replicas(),
        segment.ackQuorum(),
        segment.state());
  }

  /// The batch as a planted bug describes it to the core that writes `file`.
  public BatchInfo asBug(SimulatedHost.Request request, ReplicaFile file) {
    BatchInfo batch = request.batch();
    if (node.bug != ClusterBug.DEDUPE_WINDOW_LOST
        || file.batches.stream().noneMatch(stored -> stored.content() == request.content())) {
      return batch;
    }
    return new BatchInfo(
        batch.sizeBytes(), batch.recordCount(), 0, BatchHeader.NO_PRODUCER_ID, (short) -1, -1);
  }

  /// The table at the end of a replica, as a planted bug has it.
  public ProducerState tableAt(ReplicaFile file, long endOffset) {
    if (!file.isRewritten
        || node.compactionBug != CompactionBug.PRODUCER_STATE_REPLAYED_FROM_OUTPUT) {
      return file.tableAt(endOffset);
    }
    ProducerState replayed = new ProducerState();
    replayed.passOver(file.segment.baseOffset());
    file.batches.forEach(batch -> replayed.replay(batch.info(), batch.baseOffset()));
    return replayed;
  }

  /// Deletes every replica that the node's metadata does not list, however old that is.
  public void cleanOrphans() {
    for (ReplicaFile file : List.copyOf(node.store().files.values())) {
      PartitionRecord partition = node.metadata().partition(file.segment.partition());
      if (partition != null && partition.indexOf(file.segment.id()) < 0) {
        var _ = node.takeReplica(file.segment.id());
        node.store().delete(file.segment.id());
      }
    }
  }
}
