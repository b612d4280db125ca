package io.floe.client;

import io.floe.api.Caller;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.Groups;
import io.floe.api.group.Membership;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.keys.KeyLayout;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.KeyQuery;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.ProducerIdentity;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The operations behind a `ClientLog`, which the stream stages call.
///
/// Thread-safety: any thread; nothing blocks.
sealed interface LogClient extends AutoCloseable permits InNodeLog, RemoteLog {
  /// A stream in a node's process is trusted. A remote node ignores this, and takes the caller from
  /// the connection's login.
  Caller CALLER = Caller.MEMBER;

  /// The newest topic metadata that this client has.
  TopicsSnapshot topics();

  /// Completes when [#topics] includes everything that some node knew after this call began. Fails
  /// if no node responds in time.
  CompletionStage<Void> refreshed();

  /// As [#refreshed()]. It also fails, with a `ClientSecurityException`, if one of these topics is
  /// missing because this client may not see it.
  default CompletionStage<Void> refreshed(Collection<String> topics) {
    return refreshed();
  }

  /// Errors: the stage fails if no node can allocate an id now.
  CompletionStage<Long> nextProducerId();

  /// Appends one batch. Batches from one caller to one partition keep their order.
  ///
  /// @param transactionalId null unless the batch is transactional
  /// @param batch belongs to the log until `onOutcome` is called
  /// @param onOutcome called once, on any thread; must not block
  void append(
      PartitionId id,
      @Nullable String transactionalId,
      ByteBuffer batch,
      Consumer<AppendOutcome> onOutcome);

  /// Resolves [StartAt.Latest] to an offset. Returns `start` if it is another position, or if the
  /// lookup is not possible now.
  CompletionStage<StartAt> pinned(PartitionId id, StartAt start, Isolation isolation);

  /// One read. The stage fails only with an `Error`.
  ///
  /// @param blocking runs work that blocks or computes
  CompletionStage<PartitionReader.Outcome> read(
      AssignedPartition assigned,
      StartAt from,
      Isolation isolation,
      int bytesMax,
      Executor blocking);

  /// Calls `wake` once when a record may exist at `offset`. `wake` must not block.
  Await awaitBeyond(PartitionId id, long offset, Isolation isolation, Runnable wake);

  /// A wait that can be cancelled.
  @FunctionalInterface
  interface Await {
    void cancel();
  }

  /// How a topic keeps its keys. Errors: as [#readKey].
  CompletionStage<KeyLayout> describeKeys(TopicId topic);

  /// One read by key. Errors: the stage fails with `KeyReadException` or `ClientSecurityException`.
  CompletionStage<KeyPage> readKey(PartitionId id, KeyQuery query);

  /// The cluster's consumer groups.
  Groups groups();

  /// A heartbeat to a share group. Errors: as `Groups.heartbeat`.
  CompletionStage<Membership> shareHeartbeat(GroupHeartbeat heartbeat);

  /// Where a partition's records are acquired; null while it has no reachable leader.
  @Nullable ShareLeader shareLeader(PartitionId id);

  /// Reports that a request did not reach the node of [#shareLeader].
  default void misrouted() {}

  /// Fences the id's earlier producers. Errors: the stage fails with `TransactionException` or
  /// `ClientSecurityException`.
  CompletionStage<ProducerIdentity> initTransactions(String transactionalId, int timeoutMillis);

  /// Ends a transaction, and returns the identity for the next. Errors: as [#initTransactions].
  CompletionStage<ProducerIdentity> endTransaction(
      String transactionalId, ProducerIdentity producer, boolean isCommit);

  @Override
  void close();
}
