package io.floe.consensus.transaction;

import io.floe.model.PartitionId;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionState;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/// The state of a transactional id.
///
/// ```
///   Empty, Complete  -> Ongoing        the first partition is added
///   Ongoing          -> Prepare        EndTxn, the timeout, or InitProducerId
///   Prepare          -> Complete       every marker is committed
///   Empty, Complete  -> CompleteAbort  KIP-890's abort of a transaction without partitions
///   Empty, Complete  -> Empty          InitProducerId
/// ```
///
/// @param producer the only identity that may write or begin a transaction
/// @param previous the identity that `producer` replaced, if its holder may still ask for
///   `producer` by repeating its request
/// @param retiredId the producer id whose epochs were exhausted last, or -1
/// @param number of the latest transaction
/// @param startMillis when the latest transaction began, or -1
/// @param isTimedOut whether the latest transaction was aborted by its timeout
/// @param markerProducer what the markers carry; only in the Prepare states
/// @param metadataVersion a version of the metadata by which all partitions had been created
/// @param partitions of the open transaction
public record TransactionEntry(
    String transactionalId,
    ProducerIdentity producer,
    @Nullable ProducerIdentity previous,
    long retiredId,
    TransactionState state,
    int number,
    int timeoutMillis,
    long startMillis,
    long updatedMillis,
    boolean isTimedOut,
    @Nullable ProducerIdentity markerProducer,
    long metadataVersion,
    TreePSet<PartitionId> partitions)
    implements TransactionRecord {
  static final long NONE = -1;

  static TransactionEntry created(
      TransactionRequest.Init init, ProducerIdentity producer, long nowMillis) {
    return new TransactionEntry(
        init.transactionalId(),
        producer,
        init.current(),
        NONE,
        TransactionState.EMPTY,
        0,
        init.timeoutMillis(),
        NONE,
        nowMillis,
        false,
        null,
        0,
        TreePSet.empty());
  }

  TransactionEntry initialized(
      TransactionRequest.Init init, ProducerIdentity next, long nowMillis) {
    return new TransactionEntry(
        transactionalId,
        next,
        init.current(),
        retiredBy(next),
        TransactionState.EMPTY,
        number,
        init.timeoutMillis(),
        NONE,
        nowMillis,
        false,
        null,
        0,
        TreePSet.empty());
  }

  /// Ongoing with these partitions, as a new transaction unless one is ongoing.
  TransactionEntry including(TreePSet<PartitionId> all, long version, long nowMillis) {
    boolean begins = state != TransactionState.ONGOING;
    return new TransactionEntry(
        transactionalId,
        producer,
        null,
        retiredId,
        TransactionState.ONGOING,
        begins ? (number + 1) & Integer.MAX_VALUE : number,
        timeoutMillis,
        begins ? nowMillis : startMillis,
        nowMillis,
        false,
        null,
        Math.max(metadataVersion, version),
        all);
  }

  /// Decided.
  ///
  /// @param marked the identity in the markers
  /// @param next the identity after this transaction
  /// @param heir who may ask for `next`
  TransactionEntry prepared(
      TransactionOutcome outcome,
      ProducerIdentity marked,
      ProducerIdentity next,
      @Nullable ProducerIdentity heir,
      long nowMillis) {
    return new TransactionEntry(
        transactionalId,
        next,
        heir,
        retiredBy(next),
        outcome == TransactionOutcome.COMMITTED
            ? TransactionState.PREPARE_COMMIT
            : TransactionState.PREPARE_ABORT,
        number,
        timeoutMillis,
        state == TransactionState.ONGOING ? startMillis : nowMillis,
        nowMillis,
        outcome == TransactionOutcome.TIMED_OUT,
        marked,
        metadataVersion,
        partitions);
  }

  TransactionEntry completed(long nowMillis) {
    return new TransactionEntry(
        transactionalId,
        producer,
        previous,
        retiredId,
        isCommit() ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT,
        number,
        timeoutMillis,
        startMillis,
        nowMillis,
        isTimedOut,
        null,
        0,
        TreePSet.empty());
  }

  /// The same with no time later than `nowMillis`.
  TransactionEntry notAfter(long nowMillis) {
    return new TransactionEntry(
        transactionalId,
        producer,
        previous,
        retiredId,
        state,
        number,
        timeoutMillis,
        Math.min(startMillis, nowMillis),
        Math.min(updatedMillis, nowMillis),
        isTimedOut,
        markerProducer,
        metadataVersion,
        partitions);
  }

  private long retiredBy(ProducerIdentity next) {
    return next.id() == producer.id() ? retiredId : producer.id();
  }

  /// Whether the transaction is decided and its markers are not all committed.
  public boolean isPrepared() {
    return markerProducer != null;
  }

  boolean isCommit() {
    return state == TransactionState.PREPARE_COMMIT || state == TransactionState.COMPLETE_COMMIT;
  }

  /// The identity of the open transaction, or else of the next.
  public ProducerIdentity transactionProducer() {
    return markerProducer != null ? markerProducer : producer;
  }

  Marker marker(int coordinatorEpoch) {
    return new Marker(transactionProducer(), number, isCommit(), coordinatorEpoch);
  }
}
