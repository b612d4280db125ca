package io.floe.gateway.group;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.api.log.MetadataView;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The topic of a coordinator, which the first request creates.
///
/// Thread-safety: any thread.
final class InternalTopic {
  private static final Logger LOG = LoggerFactory.getLogger(InternalTopic.class);

  /// Nothing may go by age or size: checkpoints say what is not needed any more. Only whole
  /// segments free bytes, so they are small: a few checkpoints long.
  static final Map<String, String> CONFIGS =
      Map.of(
          "cleanup.policy",
          "compact",
          "retention.ms",
          "-1",
          "retention.bytes",
          "-1",
          "segment.bytes",
          Integer.toString(16 << 20));

  private final MetadataView log;
  private final Admin admin;
  private final String name;
  private final Supplier<TopicSpec> spec;

  /// The creation that is under way.
  private @Nullable CompletableFuture<Void> creation;

  InternalTopic(MetadataView log, Admin admin, String name, Supplier<TopicSpec> spec) {
    this.log = log;
    this.admin = admin;
    this.name = name;
    this.spec = spec;
  }

  /// Null if it does not exist, or a user's topic has its name.
  @Nullable TopicRecord in(MetadataState state) {
    TopicRecord topic = state.topic(name);
    return topic != null && topic.isInternal() ? topic : null;
  }

  /// Creates the topic if it does not exist. Completes when it is there, or cannot be made now;
  /// never fails.
  CompletableFuture<Void> ensure() {
    if (in(log.metadata()) != null) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> mine;
    synchronized (this) {
      if (creation != null) {
        return creation.copy();
      }
      mine = new CompletableFuture<>();
      creation = mine;
    }
    // Composed, so that an exception from the call itself also ends this creation.
    var _ =
        CompletableFuture.completedFuture(spec)
            .thenCompose(topic -> admin.createTopic(Caller.NODE, topic.get(), false))
            .whenComplete(
                (result, failure) -> {
                  // Another node may have been quicker.
                  if ((failure != null || result instanceof AdminResult.Refused)
                      && in(log.metadata()) == null) {
                    LOG.atWarn()
                        .addKeyValue("topic", name)
                        .addKeyValue("cause", failure == null ? result : failure)
                        .log("an internal topic was not created");
                  }
                  synchronized (this) {
                    creation = null;
                  }
                  mine.complete(null);
                });
    return mine.copy();
  }
}
