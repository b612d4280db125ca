package io.floe.api.log;

import io.floe.model.batch.ValueCheck;
import io.floe.model.metadata.TableConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.ValueChecks;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The schema registry as one produce request sees it. The node's own copy is enough to accept a
/// schema. Only a read of the quorum can refuse one, and one read serves all the request's batches.
///
/// Thread-safety: one thread at a time.
public final class RegistryView {
  private final SchemaValidation node;
  private final Predicate<String> maySee;
  private boolean hasAskedQuorum;
  private @Nullable SchemaState confirmed;

  RegistryView(SchemaValidation node, Predicate<String> maySee) {
    this.node = node;
    this.maySee = maySee;
  }

  /// Whether a batch with this result is to be checked again, after [#askQuorum].
  public boolean needsQuorum(Admission.Result result) {
    return result instanceof Admission.Unconfirmed && !hasAskedQuorum;
  }

  /// Completes normally even without a quorum, on a thread that must not block.
  public CompletableFuture<Void> askQuorum() {
    hasAskedQuorum = true;
    return node.latest.get().thenAccept(latest -> confirmed = latest.orElse(null));
  }

  boolean isConfirmed() {
    return confirmed != null;
  }

  /// Null if the node lacks `floe-schemas`.
  @Nullable ValueCheck open(TopicRecord topic) {
    return node.checks == null
        ? null
        : node.checks.open(
            new ValueChecks.Request(
                confirmed == null ? node.local.get() : confirmed,
                TableConfigs.subjects(topic),
                TopicRules.decodesValues(topic),
                !hasAskedQuorum,
                maySee));
  }
}
