package io.floe.client;

import io.floe.api.transaction.TransactionException;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionError;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/// A cluster's transaction coordinators over TCP.
///
/// Thread-safety: any thread; nothing blocks.
final class RemoteTransactions {
  private final RemoteCluster cluster;
  private final Duration timeout;
  private final Map<String, CoordinatorRoute> routes = new ConcurrentHashMap<>();

  /// @param timeout how long a node may find no coordinator before others are asked
  RemoteTransactions(RemoteCluster cluster, Duration timeout) {
    this.cluster = cluster;
    this.timeout = timeout;
  }

  /// Errors: the stage fails with [TransactionException] or `ClientSecurityException`.
  CompletionStage<ProducerIdentity> ask(String transactionalId, Request request) {
    return routes
        .computeIfAbsent(
            transactionalId, id -> new CoordinatorRoute(cluster, timeout, "transaction", id))
        .ask(request)
        .thenApply(RemoteTransactions::producer);
  }

  private static ProducerIdentity producer(Reply reply) {
    if (reply instanceof Reply.NextProducer next) {
      return next.producer();
    } else if (reply instanceof Reply.TransactionRefused refused) {
      throw new TransactionException(refused.error(), refused.message());
    } else if (reply instanceof Reply.Failed failed) {
      throw new TransactionException(TransactionError.COORDINATOR_NOT_AVAILABLE, failed.message());
    }
    throw new TransactionException(TransactionError.INVALID_REQUEST, "unexpected reply: " + reply);
  }
}
