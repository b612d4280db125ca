package io.floe.persistence;

import io.floe.client.Consumer;
import io.floe.client.ConsumerRecord;
import io.floe.client.ConsumerSettings;
import io.floe.client.Deserializer;
import io.floe.client.KeyedRecord;
import io.floe.client.OutOfRangePolicy;
import io.floe.client.Subscriptions;
import io.floe.client.TopicPartition;
import io.floe.model.Partitioner;
import io.floe.model.keys.Versions;
import java.time.Instant;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.NoOffset;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.stream.javadsl.Source;
import scala.Option;

/// The queries behind the read journals for Java and Scala.
///
/// An offset is a `Sequence` with the record's offset in its partition. A query continues after it.
///
/// Thread-safety: any thread; nothing blocks.
final class Queries {
  private final SharedClient client;
  private final Events events;

  /// Defines the slices.
  final Persistence persistence;

  Queries(SharedClient client) {
    this.client = client;
    events = new Events(client);
    persistence = Persistence.get(client.system);
  }

  Source<org.apache.pekko.persistence.query.EventEnvelope, NotUsed> byPersistenceId(
      String persistenceId, long from, long to, boolean isLive) {
    return events
        .read(persistenceId, from, to, isLive)
        .map(KeyedRecord::record)
        .map(
            record ->
                new org.apache.pekko.persistence.query.EventEnvelope(
                    Offset.sequence(record.offset()),
                    persistenceId,
                    Payloads.number(record, Versions.VERSION),
                    client.payloads.payload(record),
                    record.timestamp(),
                    client.payloads.metadata(record)));
  }

  <E> Source<EventEnvelope<E>, NotUsed> bySlices(
      String entityType, int minSlice, int maxSlice, Offset after, boolean isLive) {
    if (minSlice < 0 || minSlice > maxSlice || maxSlice >= Partitioner.SLICES) {
      throw new IllegalArgumentException(
          "slices %d to %d are not a range within 0 to 1023".formatted(minSlice, maxSlice));
    }
    if (!(after instanceof Sequence) && !after.equals(NoOffset.getInstance())) {
      throw new IllegalArgumentException(
          "this journal's offsets are of the type Sequence, and not " + after);
    }
    long from = after instanceof Sequence sequence ? sequence.value() + 1 : 0;
    return Source.lazyCompletionStage(client.events::checked)
        .flatMapConcat(
            topic -> records(partitionOf(minSlice, maxSlice, topic.partitions()), from, isLive))
        .filter(
            record -> {
              String persistenceId = String.valueOf(record.key());
              int slice = Partitioner.sliceOf(persistenceId);
              return minSlice <= slice
                  && slice <= maxSlice
                  && entityTypeOf(persistenceId).equals(entityType);
            })
        .map(this::envelope);
  }

  private int partitionOf(int minSlice, int maxSlice, int partitions) {
    int partition = Partitioner.partitionOfSlice(minSlice, partitions);
    if (partition != Partitioner.partitionOfSlice(maxSlice, partitions)) {
      throw new IllegalArgumentException(
          "slices %d to %d lie in several partitions of topic %s; run a projection for each of sliceRanges(%d)"
              .formatted(minSlice, maxSlice, client.events.name, partitions));
    }
    return partition;
  }

  private Source<ConsumerRecord<String, byte[]>, NotUsed> records(
      int partition, long from, boolean isLive) {
    ConsumerSettings<String, byte[]> settings =
        ConsumerSettings.create(
                client.system, client.log, Deserializer.string(), Deserializer.bytes())
            .withOutOfRange(OutOfRangePolicy.FAIL);
    Source<ConsumerRecord<String, byte[]>, NotUsed> all =
        Consumer.plainSource(
                settings,
                Subscriptions.assignmentWithOffset(
                    new TopicPartition(client.events.name, partition), from))
            .mapMaterializedValue(control -> NotUsed.getInstance());
    return isLive
        ? all
        : Source.lazyCompletionStage(() -> client.events.keys.endOffset(partition))
            .filter(end -> from < end)
            .flatMapConcat(end -> all.takeWhile(record -> record.offset() + 1 < end, true));
  }

  /// As Pekko's `PersistenceId.extractEntityType`.
  private static String entityTypeOf(String persistenceId) {
    return persistenceId.substring(0, Math.max(0, persistenceId.indexOf('|')));
  }

  @SuppressWarnings("unchecked") // The caller names the type of its events.
  private <E> EventEnvelope<E> envelope(ConsumerRecord<String, byte[]> record) {
    String persistenceId = String.valueOf(record.key());
    return new EventEnvelope<>(
        Offset.sequence(record.offset()),
        persistenceId,
        Payloads.number(record, Versions.VERSION),
        Option.apply((E) client.payloads.payload(record)),
        record.timestamp(),
        client.payloads.metadata(record),
        entityTypeOf(persistenceId),
        Partitioner.sliceOf(persistenceId));
  }

  /// Finds deleted events too, because the queries by slices deliver them.
  private CompletionStage<Optional<ConsumerRecord<String, byte[]>>> find(
      String persistenceId, long sequenceNr) {
    return client
        .events
        .checked()
        .thenCompose(topic -> client.events.keys.get(persistenceId, sequenceNr))
        .thenApply(found -> found.map(KeyedRecord::record));
  }

  CompletionStage<Optional<Instant>> timestampOf(String persistenceId, long sequenceNr) {
    return find(persistenceId, sequenceNr)
        .thenApply(found -> found.map(record -> Instant.ofEpochMilli(record.timestamp())));
  }

  <E> CompletionStage<EventEnvelope<E>> load(String persistenceId, long sequenceNr) {
    return find(persistenceId, sequenceNr)
        .thenApplyAsync(
            found ->
                envelope(
                    found.orElseThrow(
                        () ->
                            new NoSuchElementException(
                                persistenceId + " has no event " + sequenceNr))),
            client.executor());
  }
}
