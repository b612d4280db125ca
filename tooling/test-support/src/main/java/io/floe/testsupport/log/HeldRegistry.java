package io.floe.testsupport.log;

import io.floe.api.log.SchemaValidation;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.ValueCheck;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.ValueChecks;
import io.floe.testsupport.Waits;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// Schema validation on a node whose registry lags, and whose quorum answers when the test says so.
/// A value that begins with `?` has a schema that only the quorum knows. All others are valid.
public final class HeldRegistry {
  private final Queue<CompletableFuture<Optional<SchemaState>>> reads =
      new ConcurrentLinkedQueue<>();

  /// The names of the threads that have run `full` checks.
  public final Set<String> decodingThreads = ConcurrentHashMap.newKeySet();

  public final SchemaValidation validation =
      new SchemaValidation(Check::new, () -> SchemaState.EMPTY, this::read);

  private CompletableFuture<Optional<SchemaState>> read() {
    CompletableFuture<Optional<SchemaState>> read = new CompletableFuture<>();
    reads.add(read);
    return read;
  }

  /// Waits for the next read, and answers it.
  public void answer(boolean hasQuorum) {
    Waits.await().until(() -> !reads.isEmpty());
    reads
        .remove()
        .complete(hasQuorum ? Optional.of(SchemaState.EMPTY.skipping(1)) : Optional.empty());
  }

  private final class Check implements ValueCheck {
    private final ValueChecks.Request request;
    private boolean hasMissed;

    Check(ValueChecks.Request request) {
      this.request = request;
    }

    @Override
    public @Nullable String problem(RecordCursor record) {
      if (isSlow()) {
        decodingThreads.add(Thread.currentThread().getName());
      }
      hasMissed |=
          request.state().revision() == 0 && record.buffer().get(record.valuePosition()) == '?';
      return hasMissed ? "unknown schema" : null;
    }

    @Override
    public boolean isSlow() {
      return request.isFull();
    }

    @Override
    public boolean hasMissedSchema() {
      return hasMissed;
    }

    @Override
    public void close() {}
  }
}
