package io.floe.consensus.transaction;

import io.floe.consensus.transaction.TransactionRequest.Add;
import io.floe.consensus.transaction.TransactionRequest.End;
import io.floe.consensus.transaction.TransactionRequest.Init;
import io.floe.consensus.transaction.TransactionRequest.Resolve;
import io.floe.consensus.transaction.TransactionRequest.Verify;
import io.floe.consensus.transaction.TransactionTable.Row;
import io.floe.model.PartitionId;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import io.floe.model.transaction.TransactionError;
import io.floe.model.transaction.TransactionState;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/// Judges requests against a [TransactionTable], which it does not change.
///
/// Source: KIP-98, KIP-360 and KIP-890.
final class RequestDecisions {
  private final TransactionTable table;
  private final CoordinatorSettings settings;
  private final PartitionCatalog catalog;
  private final int coordinatorEpoch;

  RequestDecisions(
      TransactionTable table,
      CoordinatorSettings settings,
      PartitionCatalog catalog,
      int coordinatorEpoch) {
    this.table = table;
    this.settings = settings;
    this.catalog = catalog;
    this.coordinatorEpoch = coordinatorEpoch;
  }

  Decision decide(TransactionRequest request, long nowMillis) {
    return switch (request) {
      case Init init -> init(init, nowMillis);
      case Add add ->
          ifKnown(add, row -> add(row.entry, add.producer(), add.partitions(), nowMillis));
      case End end -> ifKnown(end, row -> end(row, end, nowMillis));
      case Verify verify -> ifKnown(verify, row -> verify(row.entry, verify, nowMillis));
      case Resolve resolve -> Decision.answer(new TransactionAnswer.Resolved(resolve(resolve)));
    };
  }

  /// Aborts a transaction that has outlived its timeout. Its producer may recover, as no other has
  /// taken its place.
  Decision timeOut(TransactionEntry entry, long nowMillis) {
    TransactionOutcome outcome = TransactionOutcome.TIMED_OUT;
    return new Decision(bumped(entry, outcome, entry.producer(), nowMillis), outcome, null);
  }

  private Decision ifKnown(TransactionRequest.ForId request, Function<Row, Decision> decide) {
    Row row = table.row(request.transactionalId());
    return row != null
        ? decide.apply(row)
        : Decision.refuse(
            TransactionError.INVALID_PRODUCER_ID_MAPPING,
            "the transactional id has expired, was evicted or was never initialized");
  }

  private Decision init(Init init, long nowMillis) {
    if (init.timeoutMillis() <= 0 || init.timeoutMillis() > settings.timeoutMillisMax()) {
      return Decision.refuse(
          TransactionError.INVALID_TRANSACTION_TIMEOUT,
          "the transaction timeout is "
              + init.timeoutMillis()
              + " ms, and must be from 1 to "
              + settings.timeoutMillisMax()
              + " ms (floe.transactions.max-timeout)");
    }
    Row row = table.row(init.transactionalId());
    if (row == null) {
      return create(init, nowMillis);
    }
    TransactionEntry entry = row.entry;
    ProducerIdentity current = init.current();
    boolean isRetry = current != null && current.equals(entry.previous());
    if (current != null && !isRetry && !current.equals(entry.producer())) {
      return fenced(entry, current);
    }
    if (entry.isPrepared()) {
      return Decision.HOLD;
    }
    if (entry.state() == TransactionState.ONGOING) {
      TransactionOutcome outcome = TransactionOutcome.FENCED;
      return new Decision(bumped(entry, outcome, current, nowMillis), outcome, null);
    }
    // An epoch that an abort made is never handed out here: a repeated EndTxn is told that one.
    boolean isAnswered = isRetry && entry.state() == TransactionState.EMPTY;
    ProducerIdentity next = isAnswered ? entry.producer() : successor(entry.producer());
    return identify(entry.initialized(init, next, nowMillis), null);
  }

  private Decision create(Init init, long nowMillis) {
    String id = init.transactionalId();
    byte[] bytes = id.getBytes(StandardCharsets.UTF_8);
    if (bytes.length == 0 || bytes.length > settings.idBytesMax()) {
      return Decision.refuse(
          TransactionError.INVALID_REQUEST,
          "the transactional id has "
              + bytes.length
              + " bytes, and must have from 1 to "
              + settings.idBytesMax()
              + " (floe.transactions.max-id-size)");
    }
    if (!new String(bytes, StandardCharsets.UTF_8).equals(id)) {
      return Decision.refuse(
          TransactionError.INVALID_REQUEST, "the transactional id is not valid Unicode");
    }
    // Idle ids are evicted to make room.
    if (table.open().size() >= settings.idsMax()) {
      return Decision.refuse(
          TransactionError.CONCURRENT_TRANSACTIONS,
          "the coordinator has reached its limit of "
              + settings.idsMax()
              + " transactional ids, and each has an open transaction (floe.transactions.max-ids)");
    }
    return identify(TransactionEntry.created(init, table.unusedProducer(), nowMillis), null);
  }

  private Decision add(
      TransactionEntry entry, ProducerIdentity producer, List<PartitionId> added, long nowMillis) {
    if (!producer.equals(entry.producer())) {
      return mismatch(entry, producer);
    }
    if (entry.isPrepared()) {
      return Decision.HOLD;
    }
    // An Ongoing transaction without partitions would only wait for its timeout.
    if (entry.partitions().containsAll(added)) {
      return included(entry);
    }
    for (PartitionId partition : added) {
      if (!entry.partitions().contains(partition) && !catalog.contains(partition)) {
        return Decision.refuse(
            TransactionError.UNKNOWN_TOPIC_OR_PARTITION,
            "the coordinator does not know partition " + partition);
      }
    }
    TreePSet<PartitionId> all = entry.partitions().plusAll(added);
    if (all.size() > settings.partitionsMax()) {
      return Decision.refuse(
          TransactionError.POLICY_VIOLATION,
          "the transaction would have "
              + all.size()
              + " partitions, and the limit is "
              + settings.partitionsMax()
              + " (floe.transactions.max-partitions)");
    }
    if (!entry.state().isOpen() && table.open().size() >= settings.openMax()) {
      return Decision.refuse(
          TransactionError.CONCURRENT_TRANSACTIONS,
          "the coordinator has reached its limit of "
              + settings.openMax()
              + " open transactions (floe.transactions.max-open)");
    }
    // The version is read after the partitions were found, so it covers their creation.
    TransactionEntry next = entry.including(all, catalog.version(), nowMillis);
    return new Decision(next, null, new TransactionAnswer.Included(next.number()));
  }

  private Decision verify(TransactionEntry entry, Verify verify, long nowMillis) {
    if (verify.addsPartition()) {
      return add(entry, verify.producer(), List.of(verify.partition()), nowMillis);
    }
    if (!verify.producer().equals(entry.producer())) {
      return mismatch(entry, verify.producer());
    }
    // Not held in Prepare: the batch is late, and waiting could make it join the next transaction.
    if (entry.state() != TransactionState.ONGOING
        || !entry.partitions().contains(verify.partition())) {
      return Decision.refuse(
          TransactionError.INVALID_TXN_STATE,
          "the partition is not part of an ongoing transaction");
    }
    return included(entry);
  }

  private Decision end(Row row, End end, long nowMillis) {
    TransactionEntry entry = row.entry;
    if (end.bumpsEpoch() && end.producer().equals(entry.previous())) {
      boolean isOvertaken =
          entry.state() == TransactionState.EMPTY || (end.isCommit() && !entry.isCommit());
      return isOvertaken ? fenced(entry, end.producer()) : repeated(entry, end);
    }
    if (!end.producer().equals(entry.producer())) {
      return mismatch(entry, end.producer());
    }
    TransactionOutcome outcome =
        end.isCommit() ? TransactionOutcome.COMMITTED : TransactionOutcome.ABORTED;
    ProducerIdentity producer = entry.producer();
    boolean isOngoing = entry.state() == TransactionState.ONGOING;
    if (end.bumpsEpoch()) {
      if (isOngoing) {
        return identify(bumped(entry, outcome, producer, nowMillis), outcome);
      }
      if (end.isCommit()) {
        return invalidEnd(entry, end);
      }
      // The producer cannot know whether a write has begun its transaction. The new epoch fences
      // any that is still under way.
      return entry.isPrepared()
          ? Decision.HOLD
          : identify(bumped(entry, outcome, producer, nowMillis).completed(nowMillis), outcome);
    }
    if (!isOngoing) {
      return repeated(entry, end);
    }
    if (end.connection() != TransactionRequest.NO_CONNECTION && end.connection() < row.connection) {
      return Decision.refuse(
          TransactionError.STALE_CONNECTION, "the transaction was begun over a newer connection");
    }
    return identify(entry.prepared(outcome, producer, producer, null, nowMillis), outcome);
  }

  private static Decision repeated(TransactionEntry entry, End end) {
    return entry.state() != TransactionState.EMPTY && entry.isCommit() == end.isCommit()
        ? Decision.answer(new TransactionAnswer.Identity(entry.producer()))
        : invalidEnd(entry, end);
  }

  private Resolution resolve(Resolve resolve) {
    Row row = table.rowOf(resolve.producerId());
    if (row == null
        || row.entry.transactionProducer().id() != resolve.producerId()
        || !row.entry.partitions().contains(resolve.partition())) {
      return new Resolution.Unknown();
    }
    return row.entry.isPrepared()
        ? new Resolution.Decided(row.entry.marker(coordinatorEpoch))
        : new Resolution.Ongoing(row.entry.number());
  }

  /// Decides the transaction with markers of the next epoch, which fence the producer's writes.
  private TransactionEntry bumped(
      TransactionEntry entry,
      TransactionOutcome outcome,
      @Nullable ProducerIdentity heir,
      long nowMillis) {
    ProducerIdentity producer = entry.producer();
    return entry.prepared(outcome, nextEpoch(producer), successor(producer), heir, nowMillis);
  }

  private ProducerIdentity successor(ProducerIdentity producer) {
    return producer.epoch() + 1 < settings.epochMax()
        ? nextEpoch(producer)
        : table.unusedProducer();
  }

  private static ProducerIdentity nextEpoch(ProducerIdentity producer) {
    return new ProducerIdentity(producer.id(), (short) (producer.epoch() + 1));
  }

  private static Decision identify(TransactionEntry next, @Nullable TransactionOutcome outcome) {
    return new Decision(next, outcome, new TransactionAnswer.Identity(next.producer()));
  }

  private static Decision included(TransactionEntry entry) {
    return Decision.answer(new TransactionAnswer.Included(entry.number()));
  }

  private static Decision mismatch(TransactionEntry entry, ProducerIdentity given) {
    boolean isRetired =
        entry.retiredId() != TransactionEntry.NONE && given.id() == entry.retiredId();
    return given.id() == entry.producer().id() || isRetired
        ? fenced(entry, given)
        : Decision.refuse(
            TransactionError.INVALID_PRODUCER_ID_MAPPING,
            "producer id " + given.id() + " does not belong to the transactional id");
  }

  private static Decision fenced(TransactionEntry entry, ProducerIdentity given) {
    return Decision.refuse(
        TransactionError.PRODUCER_FENCED,
        entry.isTimedOut() && given.equals(entry.previous())
            ? "the transaction was aborted after its timeout of " + entry.timeoutMillis() + " ms"
            : "epoch "
                + given.epoch()
                + " of producer id "
                + given.id()
                + " is not the current one");
  }

  private static Decision invalidEnd(TransactionEntry entry, End end) {
    return Decision.refuse(
        TransactionError.INVALID_TXN_STATE,
        "cannot " + (end.isCommit() ? "commit" : "abort") + " in state " + entry.state().label());
  }
}
