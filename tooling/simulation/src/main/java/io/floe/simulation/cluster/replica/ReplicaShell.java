package io.floe.simulation.cluster.replica;

import io.floe.consensus.replication.core.ReplicaProducers;
import io.floe.consensus.replication.core.replica.ReplicaCore;
import io.floe.consensus.replication.core.replica.ReplicaEffects;
import io.floe.consensus.replication.core.replica.ReplicaEvent;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.core.replica.ReplicaState;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.Append;
import io.floe.consensus.replication.message.ReplicationMessage.Fetched;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.bug.BuggyReplicaRules;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.host.ClusterNetwork.Payload;
import io.floe.simulation.cluster.host.SimulatedHost;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The simulator's shell of one [ReplicaCore].
public final class ReplicaShell implements ReplicaEffects {
  private static final long FETCH_TIMEOUT_NANOS = 40 * World.MILLISECOND;

  private final SimulatedHost node;
  private final World<ClusterFault> world;
  public final SegmentDescription segment;
  public final ReplicaCore core;
  private final boolean isWriterHere;
  private final ReplicaFrames frames;
  private List<StoredBatch> incoming = List.of();

  /// Null for a replica that had batches when it started.
  private @Nullable ReplicaProducers producers;

  /// The attempt whose recovery is on its way, 0 for appends.
  private long recoveryAttempt;

  /// Whether the core turned away the recovery that came last.
  private boolean isRecoveryRefused;

  /// Whether its fence came before its OPEN was applied.
  boolean isCreatedByFence;

  public ReplicaShell(
      SimulatedHost node, SegmentDescription segment, boolean isWriterHere, ReplicaStart start) {
    this.node = node;
    this.segment = segment;
    this.isWriterHere = isWriterHere;
    world = node.world;
    frames = new ReplicaFrames(node, this);
    core =
        new ReplicaCore(
            segment,
            node.replica(),
            node.process(),
            isWriterHere,
            start,
            new BuggyReplicaRules(node.bug),
            (id, from, to, reason) ->
                world.tell(
                    () -> node + ": copy of " + id + " " + from + " → " + to + ", " + reason));
  }

  public void step(ReplicaEvent event) {
    core.step(event, this);
    frames.afterStep();
  }

  /// A frame of the writer.
  void append(NodeId from, Append frame, List<StoredBatch> batches) {
    frames.addBatches(from, () -> take(from, frame, batches));
  }

  /// @param batches what the stubs stand for, once their block is loaded
  void appendStubs(NodeId from, ReplicationMessage.AppendStubs message, List<StoredBatch> batches) {
    frames.addStubs(from, message, () -> take(from, message.frame(), batches));
  }

  private void take(NodeId from, Append frame, List<StoredBatch> batches) {
    incoming = batches;
    if (core.state() == ReplicaState.FENCED || core.state() == ReplicaState.RECOVERING) {
      world.count(ClusterFault.APPEND_AFTER_THE_FENCE);
    }
    step(
        new ReplicaEvent.AppendReceived(
            from,
            frame,
            isDense(batches, frame.baseOffset(), frame.endOffset()),
            digest(),
            room()));
  }

  /// What was asked for.
  public void fetched(NodeId from, Fetched fetched, List<StoredBatch> batches) {
    frames.addBatches(from, () -> take(fetched, batches));
  }

  private void take(Fetched fetched, List<StoredBatch> batches) {
    incoming = batches;
    step(
        new ReplicaEvent.FetchArrived(
            fetched,
            isDense(batches, fetched.fromOffset(), fetched.nextOffset()),
            digest(),
            room()));
  }

  void recover(NodeId from, ReplicationMessage.Recover recover) {
    isRecoveryRefused = false;
    step(new ReplicaEvent.RecoverReceived(from, recover));
    if (!isRecoveryRefused) {
      // A refused one, late from an older attempt, writes nothing: what runs goes on.
      recoveryAttempt = recover.attempt();
    }
  }

  private boolean room() {
    boolean isFull = world.strikes(300);
    if (isFull) {
      world.count(ClusterFault.DISK_FULL);
    }
    return !isFull;
  }

  private long digest() {
    long digest = core.acceptedDigest();
    for (StoredBatch batch : incoming) {
      digest = batch.digestAfter(digest);
    }
    return digest;
  }

  private boolean isDense(List<StoredBatch> batches, long from, long to) {
    long expected = from;
    for (StoredBatch batch : batches) {
      if (batch.baseOffset() != expected || batch.epoch() != segment.epoch()) {
        return false;
      }
      expected = batch.endOffset();
    }
    return expected == to;
  }

  private ReplicaFile file() {
    return node.store().create(segment);
  }

  @Override
  public void prepare(NodeId source) {
    ReplicaFile file = file();
    byte[] followed = followedState();
    byte[] local = followed != null ? followed : node.writing.localTable(segment);
    if (local != null) {
      putTable(file, local);
    } else {
      world.count(ClusterFault.TABLE_FETCHED);
      node.send(source.value(), new ReplicationMessage.FetchTable(1, segment.id()), Payload.NONE);
      world.after(
          FETCH_TIMEOUT_NANOS,
          node.inThisLife(
              () -> {
                if (file.table == null && node.replicaShell(segment.id()) == this) {
                  step(new ReplicaEvent.PrepareFailed());
                }
              }));
    }
  }

  /// The producer state at the base, if the replica of the previous segment still has it.
  private byte @Nullable [] followedState() {
    SegmentId id = ReplicaProducers.predecessor(node.metadata(), segment);
    ReplicaShell before = id == null ? null : node.replicaShell(id);
    return before == null || before.producers == null || before.isWriterHere
        ? null
        : before.producers.encodeForSuccessor(segment.baseOffset());
  }

  /// The table came.
  public void table(byte[] table) {
    ReplicaFile file = file();
    if (file.table == null) {
      putTable(file, table);
    }
  }

  private void putTable(ReplicaFile file, byte[] table) {
    byte[] used = node.bugs.asBug(table, segment.baseOffset());
    node.history.tableLoaded(segment, used);
    node.store().putTable(file, used);
    if (core.acceptedEnd() == segment.baseOffset()) {
      producers = new ReplicaProducers(used, segment.baseOffset());
    }
  }

  @Override
  public void append(long baseOffset, long endOffset, long digest) {
    ReplicaFile file = file();
    if (core.state() == ReplicaState.RECOVERING) {
      node.history.recoveryWrite(segment, node.replica(), recoveryAttempt);
    } else {
      node.history.trace.accepted(node.nodeId().value(), segment.id(), endOffset);
    }
    for (StoredBatch batch : incoming) {
      node.store().append(file, batch);
      if (producers != null) {
        producers.append(batch.info(), batch.baseOffset());
      }
    }
  }

  @Override
  public void send(NodeId to, ReplicationMessage message) {
    switch (message) {
      case ReplicationMessage.FenceReport report -> {
        checkReport(report);
        node.bugs.afterReport(report);
      }
      case ReplicationMessage.FenceRefused refused -> world.count(ClusterFault.FENCE_REFUSED);
      case ReplicationMessage.Recovered recovered -> {
        world.count(ClusterFault.COPY_RECOVERED);
        node.history.completed(segment, node.replica(), recovered.attempt());
      }
      case ReplicationMessage.RecoverFailed failed -> {
        world.count(ClusterFault.RECOVERY_FAILED);
        isRecoveryRefused |=
            failed.reason() == ReplicationMessage.RecoverFailed.Reason.HIGHER_ATTEMPT;
      }
      case ReplicationMessage.Nack nack -> world.count(ClusterFault.NACK);
      default -> {}
    }
    node.send(to.value(), message, Payload.NONE);
  }

  @Override
  public FeatureLevel featureLevel() {
    return node.metadata().featureLevel();
  }

  private void checkReport(ReplicationMessage.FenceReport report) {
    ReplicaFile file = node.store().file(segment.id());
    node.history.reported(
        segment,
        node.replica(),
        report.attempt(),
        report.endOffset(),
        report.recordedEnd(),
        file == null ? 0 : file.fence);
    // A write that the report leaves out becomes durable later, and its writer may count it.
    ClusterHistory.check(
        file == null || file.endOffset() <= report.recordedEnd(),
        "I5 NoAckPastSeal",
        "%s reports the end %s of %s",
        node,
        report.recordedEnd(),
        file);
  }

  @Override
  public void acknowledge(long durableEnd) {
    node.history.replicaAcked(segment, node.replica(), durableEnd);
    node.send(
        segment.writer().node().value(),
        new ReplicationMessage.Acks(
            node.replica().incarnation(),
            node.process(),
            List.of(new ReplicationMessage.DurableEnd(segment.id(), durableEnd))),
        Payload.NONE);
  }

  @Override
  public void expose(long readableEnd) {
    // Readers ask the core.
  }

  @Override
  public void stopWriter(long attempt) {
    // A real writer has no replica actor, and learns of a seal from the metadata.
    if (attempt != ReplicationMessage.Fenced.SEALED) {
      node.writing.stopWriter(segment.id());
    }
  }

  @Override
  public void persistFence(long attempt) {
    if (node.store().file(segment.id()) == null) {
      world.count(ClusterFault.FENCED_BEFORE_OPEN);
      isCreatedByFence = true;
    }
    node.store().fence(file(), attempt);
  }

  @Override
  public void fetch(NodeId source, long requestId, long from, long to) {
    node.send(
        source.value(),
        new ReplicationMessage.Fetch(requestId, segment.id(), from, to, 1_000, true),
        Payload.NONE);
    world.after(
        FETCH_TIMEOUT_NANOS, node.inThisLife(() -> step(new ReplicaEvent.FetchFailed(requestId))));
  }

  @Override
  public void finish(long endOffset, long digest) {
    checkProducers(endOffset);
    node.store()
        .finish(
            file(),
            endOffset,
            digest,
            isWhole ->
                node.run(
                    () -> {
                      if (isWhole) {
                        node.history.trace.finished(node.nodeId().value(), segment.id(), endOffset);
                      }
                      step(isWhole ? new ReplicaEvent.Finished() : new ReplicaEvent.Unfinished());
                      node.forgetIfDone(this);
                    }));
  }

  /// A real node uses this state instead of a replay, for the footer and the next writer.
  private void checkProducers(long endOffset) {
    // The batches of a writer on this node do not pass through its replica.
    if (producers != null && !isWriterHere) {
      byte[] replayed = endOffset == core.acceptedEnd() ? file().tableAt(endOffset).encode() : null;
      ClusterHistory.check(
          Arrays.equals(producers.encodeAt(endOffset), replayed),
          "I18 ProducerStateExact",
          "%s kept a producer state that differs from the replay of %s",
          node,
          file());
    }
  }

  @Override
  public void awaitRepair(long from, boolean isFinal) {
    world.count(isFinal ? ClusterFault.COPY_SHORT : ClusterFault.COPY_LEFT_OUT);
  }

  @Override
  public void delete() {
    node.store().delete(segment.id());
    node.later(() -> node.forgetIfDone(this));
  }

  /// What a repair goes on with.
  ReplicaStart status() {
    @Nullable ReplicaFile file = node.store().file(segment.id());
    return new ReplicaStart(
        file != null && file.isTableSynced,
        true,
        core.durableEnd(),
        file == null ? core.acceptedDigest() : file.digestOf(file.countTo(core.durableEnd())),
        core.durableEnd(),
        List.of(),
        List.of(),
        0);
  }
}
