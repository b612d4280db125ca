package io.floe.persistence;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import scala.concurrent.Future;

/// A Pekko Persistence journal on a Floe cluster, plugin id `floe.cluster-journal`.
///
/// - An `AtomicWrite` is stored whole or not at all, and only if it follows the entity's last
///   event. Of two incarnations, the second to write fails.
/// - A write is rejected only if an event cannot be serialized or is too large.
/// - Deleted events are hidden from recovery, and stay in the topic.
///
/// Thread-safety: an actor. Source: the plugin contract in Pekko's `AsyncWriteJournal`.
public final class ClusterJournal extends AsyncWriteJournal {
  private final SharedClient client;
  private final Events events;

  /// The last write of each entity, while it runs. An entity that restarts must see its outcome.
  private final Map<String, CompletableFuture<?>> running = new ConcurrentHashMap<>();

  /// Called by Pekko with the plugin's section of the configuration.
  public ClusterJournal(Config config) {
    client = SharedClient.of(context().system(), config);
    events = new Events(client);
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(
      Iterable<AtomicWrite> messages) {
    List<AtomicWrite> writes = new ArrayList<>();
    messages.forEach(writes::add);
    if (writes.isEmpty()) {
      return Futures.successful(List.of());
    }
    String persistenceId = writes.get(0).persistenceId();
    if (writes.stream().anyMatch(write -> !write.persistenceId().equals(persistenceId))) {
      return Futures.failed(
          new IllegalArgumentException("the events of one call must have one persistence id"));
    }
    EventWrite write = new EventWrite(client, writes);
    CompletableFuture<Iterable<Optional<Exception>>> result =
        afterWrites(persistenceId)
            .thenCompose(ended -> client.events.checked())
            .thenCompose(write::run)
            .thenApply(rejections -> rejections);
    running.put(persistenceId, result);
    return ScalaFutures.of(
        result.whenComplete((done, failure) -> running.remove(persistenceId, result)));
  }

  private CompletableFuture<Boolean> afterWrites(String persistenceId) {
    CompletableFuture<?> write = running.get(persistenceId);
    return write == null
        ? CompletableFuture.completedFuture(true)
        : write.handle((done, failure) -> true);
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    return ScalaFutures.of(
        afterWrites(persistenceId)
            .thenCompose(ended -> events.highest(persistenceId))
            .thenApply(
                highest -> {
                  client.gaps.recovered(persistenceId, highest);
                  return highest;
                }));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long max,
      Consumer<PersistentRepr> replayCallback) {
    return ScalaFutures.of(
        events
            .read(persistenceId, fromSequenceNr, toSequenceNr, false)
            .take(max)
            .runForeach(event -> replayCallback.accept(client.payloads.event(event)), client.system)
            .thenApply(done -> null));
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    return ScalaFutures.of(
        afterWrites(persistenceId)
            .thenCompose(ended -> events.deleteTo(persistenceId, toSequenceNr)));
  }
}
