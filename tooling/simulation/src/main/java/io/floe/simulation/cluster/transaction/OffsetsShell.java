package io.floe.simulation.cluster.transaction;

import io.floe.consensus.transaction.TransactionAnswer;
import io.floe.consensus.transaction.TransactionRequest;
import io.floe.model.group.LatestValues;
import io.floe.model.group.OffsetsGate;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.transaction.Brokers;
import io.floe.simulation.transaction.OffsetRecord;
import io.floe.simulation.transaction.TransactionCase;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// The simulator's group coordinator for one leadership: an [OffsetsGate] and [LatestValues].
final class OffsetsShell {
  private static final int KEYS = 2;
  private static final int APPENDS_PER_CHECKPOINT = 6;

  private final ClusterTransactions cluster;
  private final InternalLog<OffsetRecord>.Leadership log;
  private final SimulatedHost node;
  private final LatestValues values;
  private final OffsetsGate gate;

  OffsetsShell(ClusterTransactions cluster, InternalLog<OffsetRecord>.Leadership log) {
    this.cluster = cluster;
    this.log = log;
    node = log.node;
    values = new LatestValues(cluster.rules.offsets());
    log.load().forEach(this::apply);
    gate = new OffsetsGate(values.pendingProducers(), cluster.clockNanos());
    if (gate.openCount() > 0) {
      cluster.history.count(TransactionCase.PENDING_OFFSET_LOADED);
    }
    fetchAll();
  }

  boolean isActive() {
    return log.isActive();
  }

  /// Whether it holds the whole log, and no offset is pending.
  boolean isSettled() {
    return isActive() && log.isUpToDate() && values.pendingProducers().isEmpty();
  }

  void tick() {
    log.tick();
    if (isActive()) {
      gate.due(cluster.clockNanos()).forEach(this::resolve);
      if (node.world.strikes(12)) {
        int key = node.world.below(KEYS);
        write(new OffsetRecord.Value(key, cluster.nextContent(), null, false), () -> {});
      }
    }
  }

  void commit(Brokers.Writer writer, long content, Consumer<Brokers.Written> reply) {
    ProducerIdentity producer = writer.producer();
    OffsetsGate.Question question = gate.question(producer.id());
    cluster.askCoordinator(
        node,
        new TransactionRequest.Verify(
            writer.transactionalId(), producer, cluster.offsetsPartition(), writer.addsPartition()),
        answer -> {
          if (isActive()
              && answer instanceof TransactionAnswer.Included(int number)
              && gate.admitCommit(question, producer.epoch(), number, cluster.clockNanos())) {
            write(
                new OffsetRecord.Value((int) (content % KEYS), content, producer, false),
                () -> reply.accept(new Brokers.Written(1, false)));
          } else if (answer != null) {
            boolean isFinal =
                answer instanceof TransactionAnswer.Refused refused
                    && !refused.error().isRetriable();
            reply.accept(new Brokers.Written(0, isFinal));
          }
        });
  }

  /// @param reply hears whether the marker is committed
  void mark(Marker marker, Consumer<Boolean> reply) {
    if (gate.admitMarker(marker.producer().id(), marker.number())) {
      write(new OffsetRecord.End(marker.producer(), marker.isCommit()), () -> reply.accept(true));
    } else {
      resolve(Objects.requireNonNull(gate.resolve(marker.producer().id())));
      reply.accept(false);
    }
  }

  private void resolve(OffsetsGate.Question question) {
    cluster.askCoordinator(
        node,
        new TransactionRequest.Resolve(question.producerId(), cluster.offsetsPartition()),
        answer -> {
          if (isActive() && answer instanceof TransactionAnswer.Resolved(Resolution resolution)) {
            Marker marker = gate.resolved(question, resolution, cluster.clockNanos());
            if (marker != null) {
              mark(marker, _ -> {});
            }
          }
        });
  }

  private void write(OffsetRecord record, Runnable onCommitted) {
    apply(record);
    append(List.of(record), onCommitted);
    if (node.world.strikes(APPENDS_PER_CHECKPOINT)) {
      checkpoint();
    }
  }

  private void append(List<OffsetRecord> records, Runnable onCommitted) {
    log.append(
        records,
        () -> {
          fetchAll();
          onCommitted.run();
        });
  }

  /// Writes the smallest batches that [LatestValues] allows.
  private void checkpoint() {
    long startOffset = log.endOffset();
    List<List<LatestValues.Entry>> batches = values.checkpoint(1);
    for (int i = 0; i < batches.size(); i++) {
      if (i > 0 && node.world.strikes(12)) {
        log.end(); // As if the log had refused this batch.
        return;
      }
      Runnable then = i == batches.size() - 1 ? () -> log.trim(startOffset) : () -> {};
      append(batches.get(i).stream().map(OffsetsShell::copy).toList(), then);
    }
    if (gate.openCount() > 0) {
      cluster.history.count(TransactionCase.PENDING_OFFSET_IN_A_CHECKPOINT);
    }
  }

  private static OffsetRecord copy(LatestValues.Entry entry) {
    return new OffsetRecord.Value(entry.key()[0], valueOf(entry), entry.producer(), true);
  }

  private static long valueOf(LatestValues.Entry entry) {
    return ByteBuffer.wrap(entry.value()).getLong();
  }

  private void apply(OffsetRecord record) {
    switch (record) {
      case OffsetRecord.Value(int key, long value, ProducerIdentity producer, boolean _) -> {
        byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(value).array();
        if (producer == null) {
          values.put(new byte[] {(byte) key}, bytes);
        } else {
          values.putPending(new byte[] {(byte) key}, bytes, producer);
        }
      }
      case OffsetRecord.End(ProducerIdentity producer, boolean isCommit) ->
          values.complete(producer.id(), isCommit);
    }
  }

  /// Shows the checkers what a fetch of each key would find.
  private void fetchAll() {
    for (int key = 0; key < KEYS && log.isUpToDate(); key++) {
      long committed = -1;
      boolean hasPending = false;
      for (LatestValues.Entry entry : values.entries(new byte[] {(byte) key})) {
        hasPending |= entry.producer() != null;
        committed = entry.producer() == null ? valueOf(entry) : committed;
      }
      cluster.history.fetched(key, committed, hasPending);
    }
  }
}
