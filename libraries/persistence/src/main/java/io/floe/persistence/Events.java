package io.floe.persistence;

import io.floe.client.Header;
import io.floe.client.KeyedRecord;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;

/// The events of entities: each is a key of the topic of events, and its sequence numbers are the
/// versions.
///
/// Deleting events only raises a mark, which is the key `deleted/ID` of the topic of snapshots.
///
/// Thread-safety: any thread; nothing blocks.
final class Events {
  private static final String MARK_PREFIX = "deleted/";
  private static final String DELETED_TO = "pekko.deleted-to";

  private final SharedClient client;

  Events(SharedClient client) {
    this.client = client;
  }

  CompletionStage<Long> highest(String persistenceId) {
    return client
        .events
        .latest(persistenceId)
        .thenApply(last -> last.map(KeyedRecord::version).orElse(0L));
  }

  private static long deletedTo(Optional<KeyedRecord<String, byte[]>> mark) {
    return mark.filter(each -> each.value() != null)
        .map(each -> Payloads.number(each.record(), DELETED_TO))
        .orElse(0L);
  }

  /// The mark never passes the last event, or it would hide later ones.
  CompletionStage<Void> deleteTo(String persistenceId, long sequenceNr) {
    return highest(persistenceId)
        .thenCompose(
            highest -> {
              long to = Math.min(highest, sequenceNr);
              return client.snapshots.update(
                  MARK_PREFIX + persistenceId,
                  mark ->
                      deletedTo(mark) >= to
                          ? null
                          : new Content(
                              new byte[0], List.of(Header.of(DELETED_TO, Long.toString(to)))));
            });
  }

  /// The events that are not deleted, from one sequence number through another. It fails where one
  /// is missing.
  ///
  /// @param isLive whether it waits for new events
  Source<KeyedRecord<String, byte[]>, NotUsed> read(
      String persistenceId, long from, long to, boolean isLive) {
    return Source.lazyCompletionStage(
            () ->
                client
                    .events
                    .checked()
                    .thenCompose(topic -> client.snapshots.latest(MARK_PREFIX + persistenceId)))
        .map(mark -> Math.max(from, deletedTo(mark) + 1))
        .filter(first -> first <= to)
        .flatMapConcat(
            first ->
                unbroken(
                        isLive
                            ? client.events.keys.follow(persistenceId, first)
                            : client.events.keys.history(persistenceId, first),
                        first)
                    .takeWhile(event -> event.version() < to, true)
                    .filter(event -> event.version() <= to));
  }

  /// Fails at an event whose predecessor is missing, unless that lies before `first`.
  static Source<KeyedRecord<String, byte[]>, NotUsed> unbroken(
      Source<KeyedRecord<String, byte[]>, NotUsed> events, long first) {
    return events.statefulMap(
        () -> first - 1,
        (reached, event) -> Pair.create(next(reached, event), event),
        reached -> Optional.empty());
  }

  private static long next(long reached, KeyedRecord<String, byte[]> event) {
    if (event.previousVersion() > reached) {
      throw new IllegalStateException(
          "topic %s has lost the events %d to %d of %s"
              .formatted(
                  event.record().topic(),
                  reached + 1,
                  event.previousVersion(),
                  event.record().key()));
    }
    return event.version();
  }
}
