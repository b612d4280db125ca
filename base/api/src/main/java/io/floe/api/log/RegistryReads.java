package io.floe.api.log;

import io.floe.model.schema.SchemaState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Shares linearizable reads of the schema registry: one runs at a time, and a pause follows it.
///
/// A caller never joins a running read, which may have begun before its schema was registered.
///
/// Thread-safety: any thread.
final class RegistryReads {
  /// For this long after a failed read, or until one succeeds, callers do not wait. Each wait would
  /// stall a connection for seconds, with its writes to other topics.
  static final Duration OUTAGE = Duration.ofSeconds(10);

  private final Supplier<CompletionStage<Optional<SchemaState>>> read;
  private final Supplier<CompletionStage<?>> pause;
  private final LongSupplier nanoClock;

  private @Nullable CompletableFuture<Optional<SchemaState>> next;
  private boolean isBusy;
  private long outageEndNanos;

  RegistryReads(
      Supplier<CompletionStage<Optional<SchemaState>>> read,
      Supplier<CompletionStage<?>> pause,
      LongSupplier nanoClock) {
    this.read = read;
    this.pause = pause;
    this.nanoClock = nanoClock;
    this.outageEndNanos = nanoClock.getAsLong();
  }

  /// The registry with every change that completed before the call; empty without a quorum.
  CompletableFuture<Optional<SchemaState>> latest() {
    CompletableFuture<Optional<SchemaState>> result;
    boolean wasBusy;
    synchronized (this) {
      if (next == null) {
        next = new CompletableFuture<>();
      }
      boolean isOutage = nanoClock.getAsLong() - outageEndNanos < 0;
      result = isOutage ? CompletableFuture.completedFuture(Optional.empty()) : next;
      wasBusy = isBusy;
      isBusy = true;
    }
    if (!wasBusy) {
      readNext();
    }
    return result;
  }

  private void readNext() {
    CompletableFuture<Optional<SchemaState>> waiting;
    synchronized (this) {
      waiting = next;
      next = null;
      isBusy = waiting != null;
    }
    if (waiting != null) {
      // Composed, because a stopping node's read can also throw.
      CompletableFuture.completedStage(read)
          .thenCompose(Supplier::get)
          .exceptionally(failure -> Optional.empty())
          .thenAccept(state -> finish(waiting, state));
    }
  }

  private void finish(
      CompletableFuture<Optional<SchemaState>> waiting, Optional<SchemaState> state) {
    synchronized (this) {
      outageEndNanos = nanoClock.getAsLong() + (state.isEmpty() ? OUTAGE.toNanos() : 0);
    }
    waiting.complete(state);
    pause.get().whenComplete((passed, stopping) -> readNext());
  }
}
