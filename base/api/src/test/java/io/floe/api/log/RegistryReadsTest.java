package io.floe.api.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.schema.SchemaState;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RegistryReadsTest {
  private static final Optional<SchemaState> OLD = Optional.of(SchemaState.EMPTY);
  private static final Optional<SchemaState> NEW = Optional.of(SchemaState.EMPTY.skipping(1));

  private final Queue<CompletableFuture<Optional<SchemaState>>> running = new ArrayDeque<>();
  private final Queue<CompletableFuture<Boolean>> pauses = new ArrayDeque<>();
  private long nowNanos;
  private final RegistryReads reads =
      new RegistryReads(() -> begin(running), () -> begin(pauses), () -> nowNanos);

  private static <T> CompletableFuture<T> begin(Queue<CompletableFuture<T>> queue) {
    CompletableFuture<T> future = new CompletableFuture<>();
    queue.add(future);
    return future;
  }

  @Test
  void aFloodSharesOneReadThatBeginsAfterIt() {
    var first = reads.latest();
    var flood = Stream.generate(reads::latest).limit(1_000).toList();
    running.remove().complete(OLD);
    assertThat(first).isCompletedWithValue(OLD);
    assertThat(running).isEmpty();

    pauses.remove().complete(true);
    running.remove().complete(NEW);
    assertThat(flood).allSatisfy(each -> assertThat(each).isCompletedWithValue(NEW));
    pauses.remove().complete(true);
    assertThat(running).isEmpty();
  }

  @Test
  void nobodyWaitsDuringAnOutage() {
    var first = reads.latest();
    running.remove().completeExceptionally(new IllegalStateException("timed out"));
    pauses.remove().complete(true);
    assertThat(first).isCompletedWithValue(Optional.empty());
    assertThat(reads.latest()).isCompletedWithValue(Optional.empty());

    running.remove().complete(NEW);
    assertThat(reads.latest()).as("after a success").isNotDone();
    pauses.remove().complete(true);
    running.remove().complete(Optional.empty());
    nowNanos += RegistryReads.OUTAGE.toNanos();
    assertThat(reads.latest()).as("long after a failure").isNotDone();
  }
}
