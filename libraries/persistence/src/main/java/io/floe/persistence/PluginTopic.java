package io.floe.persistence;

import io.floe.client.ClientLog;
import io.floe.client.Deserializer;
import io.floe.client.KeyAppend;
import io.floe.client.KeyWrite;
import io.floe.client.KeyedRecord;
import io.floe.client.Keys;
import io.floe.client.KeysException;
import io.floe.client.Serializer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The topic of the events or of the snapshots, whose settings are checked before its first use.
///
/// Thread-safety: any thread; nothing blocks.
final class PluginTopic {
  final String name;
  final Keys<String, byte[]> keys;

  private final boolean isCompacted;
  private @Nullable CompletableFuture<Keys.Description> checked;

  PluginTopic(ClientLog log, String name, Duration timeout, boolean isCompacted) {
    this.name = name;
    this.isCompacted = isCompacted;
    keys = Keys.of(log, name, Serializer.bytes(), Deserializer.bytes()).withTimeout(timeout);
  }

  /// Fails with the command that creates a suitable topic. A failed check is repeated by the next
  /// call.
  synchronized CompletionStage<Keys.Description> checked() {
    if (checked == null || checked.isCompletedExceptionally()) {
      checked = keys.describe().handle(this::check).toCompletableFuture();
    }
    return checked;
  }

  private Keys.Description check(Keys.@Nullable Description topic, @Nullable Throwable failure) {
    if (topic != null
        && topic.isVersioned()
        && topic.isCompacted() == isCompacted
        && (isCompacted || topic.partitioner().equals("pekko-slice"))) {
      return topic;
    }
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause != null
        && !(cause instanceof KeysException refused
            && refused.reason() == KeysException.Reason.INVALID)) {
      throw new CompletionException(cause);
    }
    throw new IllegalStateException(
        "topic %s is missing or has other settings than Pekko Persistence needs; create it with: floe topic create %s --partitions 4 -c floe.keys=versioned -c %s"
            .formatted(
                name,
                name,
                isCompacted ? "cleanup.policy=compact" : "floe.keys.partitioner=pekko-slice"),
        cause);
  }

  CompletionStage<Optional<KeyedRecord<String, byte[]>>> latest(String key) {
    return checked().thenCompose(topic -> keys.latest(key));
  }

  /// Replaces a key's record with compare-and-set, and starts again after a conflict.
  ///
  /// @param change gets the key's record, unless it has none or a tombstone; returns null to leave
  ///   it
  CompletionStage<Void> update(
      String key, Function<Optional<KeyedRecord<String, byte[]>>, @Nullable Content> change) {
    return latest(key)
        .thenCompose(
            found -> {
              Content next = change.apply(found.filter(record -> record.value() != null));
              if (next == null) {
                return CompletableFuture.allOf();
              }
              KeyWrite<String, byte[]> write =
                  KeyWrite.of(key, found.map(KeyedRecord::version).orElse(0L), next.value())
                      .withHeaders(next.headers());
              return keys.append(List.of(write))
                  .thenCompose(
                      result ->
                          result instanceof KeyAppend.Stored
                              ? CompletableFuture.allOf()
                              : update(key, change));
            });
  }
}
