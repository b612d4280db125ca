package io.floe.simulation.cluster.transaction;

import io.floe.consensus.isolation.StableOffset;
import io.floe.consensus.replication.core.CoordinatorQuery;
import io.floe.consensus.replication.core.TransactionEffects;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.transaction.TransactionAnswer;
import io.floe.consensus.transaction.TransactionRequest;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import io.floe.model.transaction.TransactionError;
import io.floe.simulation.World;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.host.SimulatedHost.Answer;
import io.floe.simulation.cluster.host.SimulatedHost.Request;
import io.floe.simulation.cluster.writer.WriterShell;
import io.floe.simulation.transaction.TransactionCase;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The part of a [WriterShell] that serves transactions: the effects of the writer's gate, and the
/// [StableOffset] of its segment.
public final class WriterTransactions implements TransactionEffects {
  private static final long STALE_NANOS_MAX = 120 * World.MILLISECOND;

  private final ClusterTransactions cluster;
  private final SimulatedHost node;
  private final WriterShell writer;
  public final StableOffset stable;

  public WriterTransactions(
      ClusterTransactions cluster, SimulatedHost node, WriterShell writer, ReplicaFile file) {
    this.cluster = cluster;
    this.node = node;
    this.writer = writer;
    stable = cluster.stableOffset(file);
    stable.list().open().values().forEach(this::countInherited);
    publish(writer.segment.baseOffset());
  }

  private void countInherited(long firstOffset) {
    PartitionRecord record = Objects.requireNonNull(node.metadata().partition(writer.partition));
    if (firstOffset < record.logStartOffset()) {
      cluster.history.count(TransactionCase.LOG_START_INSIDE_A_TRANSACTION);
    }
    int index = record.indexOf(writer.segment.id());
    if (index > 0 && record.chain().get(index - 1).epoch() < writer.segment.epoch()) {
      cluster.history.count(TransactionCase.WRITER_INHERITED_A_TRANSACTION);
    }
  }

  public void written(StoredBatch batch) {
    stable.replay(batch.info(), batch.baseOffset());
  }

  public void committed(long highWatermark) {
    cluster.committed(writer.segment, highWatermark);
    publish(highWatermark);
  }

  private void publish(long highWatermark) {
    if (cluster.dataPartitions().contains(writer.partition)) {
      cluster.history.published(
          writer.partition, writer.segment.epoch(), stable.advance(highWatermark));
    }
  }

  /// Sends the gate its tick, and sometimes an operator's request.
  void tick() {
    if (writer.core.openTransactions() > 0) {
      writer.step(new WriterEvent.TransactionTick(cluster.clockNanos()));
      if (node.world.strikes(6) && stable.list().openCount() > 0) {
        writer.step(new WriterEvent.ResolveRequested(stable.list().open().lastEntry().getKey()));
      }
    }
  }

  @Override
  public void verify(
      CoordinatorQuery query, short producerEpoch, String transactionalId, boolean addsPartition) {
    ProducerIdentity producer = new ProducerIdentity(query.producerId(), producerEpoch);
    ask(
        query,
        new TransactionRequest.Verify(transactionalId, producer, writer.partition, addsPartition));
  }

  @Override
  public void resolve(CoordinatorQuery query) {
    ask(query, new TransactionRequest.Resolve(query.producerId(), writer.partition));
  }

  /// The answer goes to whichever writer the node has by then. It is often late, so that markers
  /// overtake it.
  private void ask(CoordinatorQuery query, TransactionRequest request) {
    int lateOneIn = request instanceof TransactionRequest.Resolve ? 3 : 15;
    cluster.askCoordinator(
        node,
        request,
        answer -> {
          Runnable deliver =
              () ->
                  Objects.requireNonNull(node.writer(writer.partition)).step(event(query, answer));
          if (node.world.strikes(lateOneIn)) {
            node.world.soon(STALE_NANOS_MAX, node.inThisLife(deliver));
          } else {
            deliver.run();
          }
        });
  }

  private static WriterEvent event(CoordinatorQuery query, @Nullable TransactionAnswer answer) {
    return switch (answer) {
      case null ->
          new WriterEvent.QueryFailed(query, TransactionError.COORDINATOR_NOT_AVAILABLE, "timeout");
      case TransactionAnswer.Included(int number) -> new WriterEvent.Verified(query, number);
      case TransactionAnswer.Resolved(Resolution found) -> new WriterEvent.Resolved(query, found);
      case TransactionAnswer.Refused(TransactionError error, String message) ->
          new WriterEvent.QueryFailed(query, error, message);
      case TransactionAnswer.Identity _ -> throw new IllegalArgumentException("not for a writer");
    };
  }

  @Override
  public void held(long token) {
    boolean isMarker = writer.peek(token).batch().kind().isMarker();
    cluster.history.count(isMarker ? TransactionCase.MARKER_HELD : TransactionCase.BATCH_HELD);
  }

  @Override
  public void release(long token) {
    writer.release(token);
  }

  @Override
  public void notVerified(long token, TransactionError error, String reason) {
    Request request = writer.take(token);
    node.world.tell(() -> node + ": refuses " + request.batch() + ": " + reason);
    cluster.history.count(
        request.batch().kind().isMarker()
            ? TransactionCase.MARKER_REFUSED
            : TransactionCase.BATCH_NOT_VERIFIED);
    request.onAnswer().accept(new Answer.NotVerified(error));
  }

  @Override
  public void appendMarker(Marker marker, long firstOffset, boolean isOrphan) {
    writer.requeue(
        cluster.markerRequest(
            marker,
            isCommitted -> {
              if (isCommitted) {
                cluster.history.count(TransactionCase.MARKER_FROM_A_RESOLUTION);
              }
            }));
  }
}
