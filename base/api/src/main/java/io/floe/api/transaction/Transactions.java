package io.floe.api.transaction;

import io.floe.api.Caller;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionDescription;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// The cluster's transaction coordinators, from any of its nodes. A transactional id's coordinator
/// is the leader of its partition of `__transaction_state`. A call goes to it, wherever it is, and
/// is answered once its effect is committed.
///
/// Thread-safety: any thread; nothing blocks. Stages complete on a thread of the log, which must
/// not be blocked either.
///
/// Errors: a stage fails only with [TransactionException], or with `AccessDeniedException`.
public interface Transactions {
  /// A connection number for a caller whose requests cannot overtake each other.
  long NO_CONNECTION = 0;

  /// The same operations without forwarding: another node's id gets `NOT_COORDINATOR`, and [#list]
  /// has only this node's. Kafka's clients find the coordinator themselves.
  Transactions local();

  /// The node that coordinates an id now. Creates `__transaction_state` if it does not exist.
  CompletionStage<NodeId> findCoordinator(Caller caller, String transactionalId);

  /// Fences the id's earlier producers, and aborts their open transaction. Fails with
  /// `CONCURRENT_TRANSACTIONS` until that transaction has ended.
  ///
  /// @param current the caller's identity if it only wants a new epoch (KIP-360), else null
  CompletionStage<ProducerIdentity> initProducer(
      Caller caller, String transactionalId, int timeoutMillis, @Nullable ProducerIdentity current);

  /// Adds partitions to the transaction, which begins with the first. For the older protocol.
  ///
  /// @param connection rises with each connection that this node accepts, or [#NO_CONNECTION]
  CompletionStage<Void> addPartitions(
      Caller caller,
      String transactionalId,
      ProducerIdentity producer,
      long connection,
      Set<PartitionId> partitions);

  /// Adds a group's partition of `__consumer_offsets`, as [#addPartitions] does.
  CompletionStage<Void> addGroup(
      Caller caller,
      String transactionalId,
      ProducerIdentity producer,
      long connection,
      String groupId);

  /// Decides the transaction. Completes when the decision is committed; the markers follow. May be
  /// repeated.
  ///
  /// @param bumpsEpoch true for KIP-890's protocol
  /// @return the identity for the producer's next transaction
  CompletionStage<ProducerIdentity> end(
      Caller caller,
      String transactionalId,
      ProducerIdentity producer,
      long connection,
      boolean isCommit,
      boolean bumpsEpoch);

  /// The ids that the caller may describe, in order. Fails if a coordinator does not answer.
  CompletionStage<List<TransactionDescription>> list(Caller caller);

  CompletionStage<Optional<TransactionDescription>> describe(Caller caller, String transactionalId);

  /// This node's settings.
  TransactionConfig config();

  /// For the group coordinator of this node. Never offered to a client.
  Verifier verifier();

  /// Installs the receiver of markers for `__consumer_offsets`. The group coordinator calls this
  /// when it starts.
  void provideOffsets(OffsetsParticipant offsets);
}
