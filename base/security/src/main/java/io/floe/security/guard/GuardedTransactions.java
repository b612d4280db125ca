package io.floe.security.guard;

import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.READ;
import static io.floe.model.security.AclOperation.WRITE;

import io.floe.api.Caller;
import io.floe.api.producer.OwnProducer;
import io.floe.api.transaction.OffsetsParticipant;
import io.floe.api.transaction.TransactionConfig;
import io.floe.api.transaction.Transactions;
import io.floe.api.transaction.Verifier;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionDescription;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// [Transactions] that check the rights of Kafka's matching requests. A description leaves out the
/// partitions of topics that the caller may not describe.
public final class GuardedTransactions implements Transactions {
  private final Transactions transactions;
  private final Guard guard;

  public GuardedTransactions(Transactions transactions, Guard guard) {
    this.transactions = transactions;
    this.guard = guard;
  }

  @Override
  public Transactions local() {
    return new GuardedTransactions(transactions.local(), guard);
  }

  @Override
  public CompletionStage<NodeId> findCoordinator(Caller caller, String transactionalId) {
    return guard
        .need(caller, DESCRIBE, Resource.transactionalId(transactionalId))
        .then(() -> transactions.findCoordinator(caller, transactionalId));
  }

  @Override
  public CompletionStage<ProducerIdentity> initProducer(
      Caller caller,
      String transactionalId,
      int timeoutMillis,
      @Nullable ProducerIdentity current) {
    return needWrite(caller, transactionalId)
        .then(() -> transactions.initProducer(caller, transactionalId, timeoutMillis, current));
  }

  @Override
  public CompletionStage<Void> addPartitions(
      Caller caller,
      String transactionalId,
      ProducerIdentity producer,
      long connection,
      Set<PartitionId> partitions) {
    Stream<String> topics = partitions.stream().map(this::topicName);
    return needWrite(caller, transactionalId)
        .and(() -> guard.needOnTopics(caller, WRITE, topics))
        .then(
            () ->
                transactions.addPartitions(
                    caller, transactionalId, producer, connection, partitions));
  }

  @Override
  public CompletionStage<Void> addGroup(
      Caller caller,
      String transactionalId,
      ProducerIdentity producer,
      long connection,
      String groupId) {
    return needWrite(caller, transactionalId)
        .and(() -> guard.need(caller, READ, Resource.group(groupId)))
        .then(() -> transactions.addGroup(caller, transactionalId, producer, connection, groupId));
  }

  @Override
  public CompletionStage<ProducerIdentity> end(
      Caller caller,
      String transactionalId,
      ProducerIdentity producer,
      long connection,
      boolean isCommit,
      boolean bumpsEpoch) {
    return needWrite(caller, transactionalId)
        .then(
            () ->
                transactions.end(
                    caller, transactionalId, producer, connection, isCommit, bumpsEpoch));
  }

  @Override
  public CompletionStage<List<TransactionDescription>> list(Caller caller) {
    CompletionStage<List<TransactionDescription>> all = transactions.list(caller);
    return guard.isExempt(caller) ? all : all.thenApply(found -> visible(caller, found));
  }

  @Override
  public CompletionStage<Optional<TransactionDescription>> describe(
      Caller caller, String transactionalId) {
    return guard
        .need(caller, DESCRIBE, Resource.transactionalId(transactionalId))
        .then(() -> transactions.describe(caller, transactionalId))
        .thenApply(found -> found.map(each -> withVisiblePartitions(caller, each)));
  }

  @Override
  public TransactionConfig config() {
    return transactions.config();
  }

  @Override
  public Verifier verifier() {
    return transactions.verifier();
  }

  @Override
  public void provideOffsets(OffsetsParticipant offsets) {
    transactions.provideOffsets(offsets);
  }

  private Guard.Check needWrite(Caller caller, String transactionalId) {
    if (OwnProducer.isReserved(transactionalId) && !guard.isExempt(caller)) {
      // A client could otherwise commit half of a node's transaction.
      return Guard.check(false, caller, WRITE, ResourceType.TRANSACTIONAL_ID);
    }
    return guard.need(caller, WRITE, Resource.transactionalId(transactionalId));
  }

  private List<TransactionDescription> visible(Caller caller, List<TransactionDescription> all) {
    return all.stream()
        .filter(
            each ->
                guard
                    .access()
                    .allows(caller, DESCRIBE, Resource.transactionalId(each.transactionalId())))
        .map(each -> withVisiblePartitions(caller, each))
        .toList();
  }

  private TransactionDescription withVisiblePartitions(Caller caller, TransactionDescription all) {
    return new TransactionDescription(
        all.transactionalId(),
        all.producer(),
        all.state(),
        all.timeoutMillis(),
        all.startMillis(),
        all.partitions().stream().filter(id -> guard.mayDescribe(caller, topicName(id))).toList());
  }

  private String topicName(PartitionId partition) {
    return guard.topic(partition.topic()).name();
  }
}
