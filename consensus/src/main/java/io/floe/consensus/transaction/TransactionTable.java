package io.floe.consensus.transaction;

import io.floe.model.transaction.ProducerIdentity;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A coordinator's transactional ids, with every change that it has made, committed or not.
final class TransactionTable {
  /// An id's entry, and what only this coordinator knows about it.
  static final class Row {
    TransactionEntry entry;

    /// When the open transaction began, on the steady clock.
    long beganMillis;

    /// When the entry was changed or loaded, on the steady clock.
    long touchedMillis;

    /// Whether an earlier coordinator wrote the entry.
    boolean isInherited;

    /// The connection that began the open transaction, if it is one of this node and an earlier
    /// transaction may have had the same epoch.
    long connection = TransactionRequest.NO_CONNECTION;

    private int sizeBytes;

    private Row(TransactionEntry entry) {
      this.entry = entry;
    }
  }

  private final int partition;
  private final TreeMap<String, Row> rows = new TreeMap<>();
  private final Map<Long, Row> byProducerId = new HashMap<>();
  private final Set<Row> open = new LinkedHashSet<>();
  private long nextSequence;
  private long sizeBytes;

  TransactionTable(int partition, int coordinatorEpoch) {
    this.partition = partition;
    nextSequence = Coordinators.firstSequence(coordinatorEpoch);
  }

  void replay(TransactionRecord record) {
    switch (record) {
      case TransactionEntry entry -> put(entry);
      case TransactionRecord.Expired(String id) -> remove(id);
      case TransactionRecord.NextProducer(long sequence) ->
          nextSequence = Math.max(nextSequence, sequence);
    }
  }

  Row put(TransactionEntry entry) {
    Row row = rows.computeIfAbsent(entry.transactionalId(), _ -> new Row(entry));
    unindex(row);
    row.entry = entry;
    row.sizeBytes = TransactionRecordCodec.sizeBytesMax(entry);
    sizeBytes += row.sizeBytes;
    byProducerId.put(entry.producer().id(), row);
    byProducerId.put(entry.transactionProducer().id(), row);
    if (entry.state().isOpen()) {
      open.add(row);
    }
    nextSequence = Math.max(nextSequence, Coordinators.sequenceOf(entry.producer().id()) + 1);
    return row;
  }

  void remove(String id) {
    Row row = rows.remove(id);
    if (row != null) {
      unindex(row);
    }
  }

  private void unindex(Row row) {
    sizeBytes -= row.sizeBytes;
    byProducerId.remove(row.entry.producer().id());
    byProducerId.remove(row.entry.transactionProducer().id());
    open.remove(row);
  }

  @Nullable Row row(String id) {
    return rows.get(id);
  }

  @Nullable Row rowOf(long producerId) {
    return byProducerId.get(producerId);
  }

  Collection<Row> rows() {
    return rows.values();
  }

  Collection<Row> rowsAfter(String id) {
    return rows.tailMap(id, false).values();
  }

  Collection<Row> open() {
    return open;
  }

  /// An identity with an unused producer id, which [#put] then takes.
  ProducerIdentity unusedProducer() {
    return new ProducerIdentity(Coordinators.producerId(partition, nextSequence), (short) 0);
  }

  long nextSequence() {
    return nextSequence;
  }

  /// The size of a checkpoint.
  long sizeBytes() {
    return sizeBytes;
  }
}
