package io.floe.actors.transaction;

import io.floe.consensus.transaction.TransactionAnswer;
import io.floe.consensus.transaction.TransactionRequest;
import io.floe.model.transaction.TransactionDescription;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// What a node asks of one coordinator, in this process or another.
sealed interface CoordinatorCall<T> {
  /// Answers from a loaded coordinator.
  void serve(Coordinator coordinator, CompletableFuture<T> result);

  /// A request to the core. A refusal is an answer, not a failure.
  record Decide(TransactionRequest request) implements CoordinatorCall<TransactionAnswer> {
    @Override
    public void serve(Coordinator coordinator, CompletableFuture<TransactionAnswer> result) {
      coordinator.request(request, result);
    }
  }

  /// Answered with the id's description, or none.
  record Describe(String transactionalId) implements CoordinatorCall<List<TransactionDescription>> {
    @Override
    public void serve(
        Coordinator coordinator, CompletableFuture<List<TransactionDescription>> result) {
      result.complete(coordinator.core().describe(transactionalId).stream().toList());
    }
  }

  /// Answered with the next ids in order, or with none at the end.
  record ListAfter(String transactionalId)
      implements CoordinatorCall<List<TransactionDescription>> {
    /// Keeps a page's message, and the pause that it causes the coordinator, short.
    private static final int PAGE_BYTES = 256 << 10;

    @Override
    public void serve(
        Coordinator coordinator, CompletableFuture<List<TransactionDescription>> result) {
      List<TransactionDescription> page = new ArrayList<>();
      Iterator<TransactionDescription> ids =
          coordinator.core().listAfter(transactionalId).iterator();
      for (int bytes = 0; bytes < PAGE_BYTES && ids.hasNext(); ) {
        TransactionDescription next = ids.next();
        page.add(next);
        bytes += 32 + next.transactionalId().length() + 20 * next.partitions().size();
      }
      result.complete(page);
    }
  }
}
