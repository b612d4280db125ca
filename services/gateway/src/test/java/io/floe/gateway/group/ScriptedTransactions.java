package io.floe.gateway.group;

import io.floe.api.transaction.TransactionalWrite;
import io.floe.api.transaction.Verifier;
import io.floe.model.PartitionId;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// A node whose clock and coordinators the test drives, on its own thread.
final class ScriptedTransactions implements OpenTransactions.Node, Verifier {
  final List<CompletableFuture<Integer>> verifications = new ArrayList<>();
  final List<CompletableFuture<Resolution>> resolutions = new ArrayList<>();
  final List<Marker> markers = new ArrayList<>();
  final List<Runnable> timers = new ArrayList<>();
  private long nowNanos;

  /// Advances the clock, and runs every timer.
  void pass(long nanos) {
    nowNanos += nanos;
    List<Runnable> due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
  }

  @Override
  public Verifier verifier() {
    return this;
  }

  @Override
  public CompletableFuture<Void> complete(PartitionId partition, Marker marker) {
    markers.add(marker);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public long nanoTime() {
    return nowNanos;
  }

  @Override
  public void schedule(Runnable task, long delayMillis) {
    timers.add(task);
  }

  @Override
  public CompletionStage<Integer> verify(
      TransactionalWrite write, ProducerIdentity producer, PartitionId partition) {
    verifications.add(new CompletableFuture<>());
    return verifications.getLast();
  }

  @Override
  public CompletionStage<Resolution> resolve(long producerId, PartitionId partition) {
    resolutions.add(new CompletableFuture<>());
    return resolutions.getLast();
  }
}
