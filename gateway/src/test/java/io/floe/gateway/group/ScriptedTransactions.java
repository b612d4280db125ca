package io.floe.gateway.group;

import io.floe.api.transaction.Verifier;
import io.floe.model.PartitionId;
import io.floe.model.transaction.Marker;
import java.util.concurrent.CompletableFuture;

/// For tests without transactions.
final class ScriptedTransactions implements OpenTransactions.Node {
  @Override
  public Verifier verifier() {
    throw new AssertionError("no transaction is expected");
  }

  @Override
  public CompletableFuture<Void> complete(PartitionId partition, Marker marker) {
    throw new AssertionError("no marker is expected");
  }
}
