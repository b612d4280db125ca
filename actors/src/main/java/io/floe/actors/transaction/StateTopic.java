package io.floe.actors.transaction;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.api.log.MetadataView;
import io.floe.api.transaction.TransactionException;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.TransactionError;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// The topic `__transaction_state`, which the first request creates.
///
/// Thread-safety: any thread.
final class StateTopic {
  private static final Map<String, String> CONFIGS =
      Map.of("retention.ms", "-1", "retention.bytes", "-1", "segment.bytes", "16777216");

  private final MetadataView view;
  private final Admin admin;
  private final TransactionSettings settings;
  private @Nullable CompletableFuture<TopicRecord> creation;

  StateTopic(MetadataView view, Admin admin, TransactionSettings settings) {
    this.view = view;
    this.admin = admin;
    this.settings = settings;
  }

  static @Nullable TopicRecord in(MetadataState state) {
    return state.topic(TopicId.TRANSACTION_STATE);
  }

  /// The topic, created if necessary. Fails with [TransactionException].
  CompletionStage<TopicRecord> ensure() {
    MetadataState state = view.metadata();
    TopicRecord topic = in(state);
    if (topic != null) {
      return CompletableFuture.completedFuture(topic);
    }
    String problem = state.featureLevel().problem(FeatureLevel.TRANSACTIONS, "a transaction");
    if (problem != null) {
      return CompletableFuture.failedFuture(
          new TransactionException(TransactionError.UNSUPPORTED_VERSION, problem));
    }
    return create();
  }

  private synchronized CompletionStage<TopicRecord> create() {
    if (creation == null || creation.isDone()) {
      TopicSpec spec =
          new TopicSpec(
              TopicId.TRANSACTION_STATE,
              TopicNames.TRANSACTION_STATE,
              settings.partitions(),
              settings.replicationFactor(),
              false,
              CONFIGS);
      creation =
          admin.createTopic(Caller.NODE, spec, false).handle(this::created).toCompletableFuture();
    }
    return creation;
  }

  /// Whatever the result says, another node may have created the topic.
  private TopicRecord created(@Nullable AdminResult result, @Nullable Throwable failure) {
    TopicRecord topic = in(view.metadata());
    if (topic == null) {
      throw new TransactionException(
          TransactionError.COORDINATOR_NOT_AVAILABLE,
          TopicNames.TRANSACTION_STATE
              + " was not created: "
              + (result instanceof AdminResult.Refused refused
                  ? refused.message()
                  : "the metadata quorum did not answer"));
    }
    return topic;
  }

  TransactionSettings settings() {
    return settings;
  }
}
