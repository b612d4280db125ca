package io.floe.simulation.transaction;

import io.floe.consensus.transaction.TransactionAnswer;
import io.floe.consensus.transaction.TransactionRequest;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.transaction.ProducerIdentity;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The cluster as a transactional client sees it. Each call gets one answer, which is null if the
/// client has stopped waiting. The request may still take effect after that.
public interface Brokers {
  /// A transactional batch.
  ///
  /// @param content names its bytes
  record Batch(long content, BatchInfo info) {}

  /// The answer to a write.
  ///
  /// @param acknowledged how many batches were acknowledged, counted from the first
  /// @param isRefused whether the next was refused for good
  record Written(int acknowledged, boolean isRefused) {}

  /// Who writes.
  ///
  /// @param addsPartition true for KIP-890's protocol
  record Writer(String transactionalId, ProducerIdentity producer, boolean addsPartition) {}

  List<PartitionId> dataPartitions();

  PartitionId offsetsPartition();

  /// A name that no other write has.
  long nextContent();

  void askCoordinator(TransactionRequest request, Consumer<@Nullable TransactionAnswer> onAnswer);

  /// Sends batches in order, over a new connection.
  void produce(
      Writer writer,
      PartitionId partition,
      List<Batch> batches,
      Consumer<@Nullable Written> onAnswer);

  void commitOffset(Writer writer, long content, Consumer<@Nullable Written> onAnswer);
}
