package io.floe.persistence;

import io.floe.client.KeyAppend;
import io.floe.client.KeyWrite;
import io.floe.client.Keys;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;

/// One call of the journal: the atomic writes of one entity, in as few batches as their size
/// allows.
///
/// Thread-safety: its steps follow one another, on any threads.
final class EventWrite {
  /// A batch's header.
  private static final int BATCH_OVERHEAD_BYTES = 64;

  private record Event(long sequenceNr, long timestamp, Content content) {}

  private final SharedClient client;
  private final String persistenceId;
  private final long usedBefore;
  private final long usedAfter;

  /// The events of each atomic write; none if it is rejected.
  private final List<List<Event>> writes = new ArrayList<>();

  private final List<Optional<Exception>> rejections = new ArrayList<>();

  /// Serializes the events at once, because their entity may change them later.
  EventWrite(SharedClient client, List<AtomicWrite> messages) {
    this.client = client;
    persistenceId = messages.get(0).persistenceId();
    usedBefore = messages.get(0).lowestSequenceNr() - 1;
    usedAfter = messages.get(messages.size() - 1).highestSequenceNr();
    long nowMillis = System.currentTimeMillis();
    for (AtomicWrite message : messages) {
      List<Event> events = new ArrayList<>();
      try {
        for (scala.collection.Iterator<PersistentRepr> each = message.payload().iterator();
            each.hasNext(); ) {
          PersistentRepr event = each.next();
          events.add(
              new Event(
                  event.sequenceNr(),
                  event.timestamp() > 0 ? event.timestamp() : nowMillis,
                  client.payloads.encode(event)));
        }
        rejections.add(Optional.empty());
      } catch (Exception e) {
        events.clear();
        rejections.add(Optional.of(e));
      }
      writes.add(events);
    }
  }

  /// Completes with the reason for each atomic write that is rejected. A conflict or an unknown
  /// outcome fails it, which stops the entity.
  CompletionStage<List<Optional<Exception>>> run(Keys.Description topic) {
    long room = (long) topic.batchBytesMax() - BATCH_OVERHEAD_BYTES;
    long keyBytes = persistenceId.getBytes(StandardCharsets.UTF_8).length;
    long previous = client.gaps.lastStored(persistenceId, usedBefore);
    List<List<KeyWrite<String, byte[]>>> batches = new ArrayList<>();
    long left = 0;
    for (int i = 0; i < writes.size(); i++) {
      long sizeBytes =
          writes.get(i).stream().mapToLong(event -> keyBytes + event.content.sizeBytes()).sum();
      if (sizeBytes > room) {
        rejections.set(
            i,
            Optional.of(
                new IllegalArgumentException(
                    "the events of one persist take %d bytes, and max.message.bytes of topic %s is %d"
                        .formatted(sizeBytes, client.events.name, topic.batchBytesMax()))));
        continue;
      }
      if (sizeBytes > left) {
        batches.add(new ArrayList<>());
        left = room;
      }
      left -= sizeBytes;
      for (Event event : writes.get(i)) {
        batches
            .get(batches.size() - 1)
            .add(
                new KeyWrite<>(
                    persistenceId,
                    previous,
                    event.sequenceNr,
                    event.content.value(),
                    event.content.headers(),
                    event.timestamp));
        previous = event.sequenceNr;
      }
    }
    CompletionStage<?> stored = CompletableFuture.completedStage(null);
    for (List<KeyWrite<String, byte[]>> batch : batches) {
      stored =
          stored
              .thenCompose(before -> client.events.keys.append(batch))
              .thenAccept(result -> requireStored(batch, result));
    }
    long last = previous;
    return stored.thenApply(
        done -> {
          client.gaps.update(persistenceId, last, usedAfter);
          return rejections;
        });
  }

  private void requireStored(List<KeyWrite<String, byte[]>> batch, KeyAppend result) {
    if (result instanceof KeyAppend.Conflict conflict) {
      throw new IllegalStateException(
          "event %d of %s is not stored, because its last event is %d: %s"
              .formatted(
                  batch.get(0).version(),
                  persistenceId,
                  conflict.lastVersion(),
                  conflict.lastVersion() > batch.get(0).expectedVersion()
                      ? "another incarnation has written"
                      : "its snapshot is ahead of its events, as after a restore; delete the snapshot"));
    }
  }
}
