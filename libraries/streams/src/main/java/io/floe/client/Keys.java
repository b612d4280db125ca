package io.floe.client;

import io.floe.model.PartitionId;
import io.floe.model.keys.KeyDigest;
import io.floe.model.keys.KeyLayout;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.KeyQuery;
import io.floe.model.keys.Versions;
import io.floe.model.transaction.Isolation;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/// Reads a topic by key, and appends to it with expected versions. The topic needs `floe.keys`.
///
/// A read sees every append that was acknowledged before it began. Each call is repeated through
/// failovers until its timeout, and then fails with [KeysException]. A missing right fails it with
/// [ClientSecurityException].
///
/// Thread-safety: any thread; nothing blocks. Stages complete on the client's threads, which
/// dependent actions must not block. Share one instance.
public final class Keys<K, V> {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// Any append wakes a follower of the partition's keys, so it reads no more often than this.
  private static final Duration FOLLOW_INTERVAL = Duration.ofMillis(100);

  /// Ends a wait whose connection is of no more use.
  private static final Duration FOLLOW_WAIT_MAX = Duration.ofSeconds(10);

  /// How a topic keeps its keys.
  ///
  /// @param partitioner the value of `floe.keys.partitioner`
  /// @param batchBytesMax the size limit of one append
  public record Description(
      boolean isVersioned,
      boolean isCompacted,
      String partitioner,
      int partitions,
      int batchBytesMax) {}

  /// Where a history continues: in the first of these partitions.
  private record Place(List<PartitionId> partitions, long offset, boolean isAtEnd) {}

  private final KeyCalls calls;
  private final Serializer<K> keySerializer;
  private final Deserializer<K> keyDeserializer;
  private final Serializer<V> valueSerializer;
  private final Deserializer<V> valueDeserializer;
  private final Duration timeout;

  private Keys(
      KeyCalls calls,
      Serializer<K> keySerializer,
      Deserializer<K> keyDeserializer,
      Serializer<V> valueSerializer,
      Deserializer<V> valueDeserializer,
      Duration timeout) {
    this.calls = calls;
    this.keySerializer = keySerializer;
    this.keyDeserializer = keyDeserializer;
    this.valueSerializer = valueSerializer;
    this.valueDeserializer = valueDeserializer;
    this.timeout = timeout;
  }

  public static <K, V> Keys<K, V> of(
      ClientLog log,
      String topic,
      Serializer<K> keySerializer,
      Deserializer<K> keyDeserializer,
      Serializer<V> valueSerializer,
      Deserializer<V> valueDeserializer) {
    return new Keys<>(
        new KeyCalls(log.client(), topic),
        keySerializer,
        keyDeserializer,
        valueSerializer,
        valueDeserializer,
        TIMEOUT);
  }

  /// With keys in UTF-8.
  public static <V> Keys<String, V> of(
      ClientLog log, String topic, Serializer<V> serializer, Deserializer<V> deserializer) {
    return of(log, topic, Serializer.string(), Deserializer.string(), serializer, deserializer);
  }

  /// With another timeout than 30 seconds, for each call and each page of a history.
  public Keys<K, V> withTimeout(Duration timeout) {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("timeout " + timeout + " is not positive");
    }
    return new Keys<>(
        calls, keySerializer, keyDeserializer, valueSerializer, valueDeserializer, timeout);
  }

  /// Asks the cluster about the topic.
  public CompletionStage<Description> describe() {
    return calls
        .describe(deadline())
        .thenApply(
            target -> {
              KeyLayout layout = target.layout();
              return new Description(
                  layout.isVersioned(),
                  layout.isCompacted(),
                  layout.hasSlices() ? "pekko-slice" : "murmur2",
                  layout.partitions(),
                  target.batchBytesMax());
            });
  }

  /// The key's last record, which may be a tombstone. If an indexed topic has the key in several
  /// partitions, the latest timestamp decides.
  public CompletionStage<Optional<KeyedRecord<K, V>>> latest(K key) {
    byte[] bytes = bytesOf(key);
    KeyQuery query = KeyQuery.latest(bytes);
    KeyCalls.Deadline deadline = deadline();
    return calls
        .target(deadline)
        .thenCompose(
            target -> {
              CompletionStage<Optional<KeyedRecord<K, V>>> latest =
                  CompletableFuture.completedStage(Optional.empty());
              for (int index : target.layout().partitionsOf(bytes)) {
                latest =
                    latest.thenCompose(
                        before ->
                            calls
                                .read(target.partition(index), query, deadline)
                                .thenApply(
                                    page ->
                                        Stream.concat(
                                                before.stream(),
                                                decode(target, index, page).stream())
                                            .max(
                                                Comparator.comparingLong(
                                                    each -> each.record().timestamp()))));
              }
              return latest;
            });
  }

  /// The record of a versioned topic with this key and this version.
  public CompletionStage<Optional<KeyedRecord<K, V>>> get(K key, long version) {
    byte[] bytes = bytesOf(key);
    KeyQuery query = KeyQuery.history(bytes, 0, Math.max(1, version), 1);
    KeyCalls.Deadline deadline = deadline();
    return calls
        .target(deadline)
        .thenCompose(
            target -> {
              int index = target.layout().partitionOf(bytes);
              return calls
                  .read(target.partition(index), query, deadline)
                  .thenApply(
                      page ->
                          decode(target, index, page).stream()
                              .filter(record -> record.version() == version)
                              .findFirst());
            });
  }

  /// The key's records in order, one partition after another. A compacted topic offers only the
  /// last.
  public Source<KeyedRecord<K, V>, NotUsed> history(K key) {
    return history(key, 0);
  }

  /// The key's records with at least this version.
  public Source<KeyedRecord<K, V>, NotUsed> history(K key, long fromVersion) {
    return pages(key, fromVersion, false);
  }

  /// As [#history(Object,long)], and then each new record. Only for a versioned topic.
  public Source<KeyedRecord<K, V>, NotUsed> follow(K key, long fromVersion) {
    return pages(key, fromVersion, true);
  }

  private Source<KeyedRecord<K, V>, NotUsed> pages(K key, long fromVersion, boolean isEndless) {
    byte[] bytes = bytesOf(key);
    KeyQuery first = KeyQuery.history(bytes, 0, fromVersion, KeyQuery.LIMIT_MAX);
    return Source.lazyCompletionStage(() -> calls.target(deadline()))
        .flatMapConcat(
            target -> {
              if (isEndless && !target.layout().isVersioned()) {
                throw calls.invalid("only the keys of a versioned topic can be followed");
              }
              Place start =
                  new Place(
                      target.layout().partitionsOf(bytes).stream().map(target::partition).toList(),
                      0,
                      false);
              return Source.unfoldAsync(start, place -> nextPage(target, first, place, isEndless));
            })
        .mapConcat(records -> records);
  }

  private CompletionStage<Optional<Pair<Place, List<KeyedRecord<K, V>>>>> nextPage(
      KeyCalls.Target target, KeyQuery first, Place place, boolean isEndless) {
    if (place.partitions.isEmpty()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    PartitionId partition = place.partitions.get(0);
    KeyQuery query =
        new KeyQuery(first.key(), true, place.offset, first.fromVersion(), first.limit());
    return (place.isAtEnd
            ? appended(partition, place.offset)
            : CompletableFuture.completedStage(true))
        .thenCompose(ready -> calls.read(partition, query, deadline()))
        .thenApply(
            page -> {
              Place next =
                  page.hasMore() || isEndless
                      ? new Place(place.partitions, page.nextOffset(), !page.hasMore())
                      : new Place(place.partitions.subList(1, place.partitions.size()), 0, false);
              return Optional.of(Pair.create(next, decode(target, partition.index(), page)));
            });
  }

  private CompletionStage<Boolean> appended(PartitionId partition, long offset) {
    CompletableFuture<Boolean> paused = new CompletableFuture<>();
    ClientThreads.runAfter(FOLLOW_INTERVAL, () -> paused.complete(true));
    CompletableFuture<Boolean> woken = new CompletableFuture<>();
    LogClient.Await wait =
        calls.client.awaitBeyond(
            partition, offset, Isolation.READ_UNCOMMITTED, () -> woken.complete(true));
    return woken
        .completeOnTimeout(false, FOLLOW_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(
            isWoken -> {
              if (!isWoken) {
                wait.cancel();
              }
              return paused;
            });
  }

  /// The offset after all records of a partition that were acknowledged before this call.
  public CompletionStage<Long> endOffset(int partition) {
    KeyCalls.Deadline deadline = deadline();
    return calls
        .target(deadline)
        .thenCompose(
            target -> {
              if (partition < 0 || partition >= target.layout().partitions()) {
                throw calls.invalid("it has no partition " + partition);
              }
              return calls
                  .read(
                      target.partition(partition),
                      new KeyQuery(new KeyDigest(0, 0), false, 0, 0, 1),
                      deadline)
                  .thenApply(KeyPage::nextOffset);
            });
  }

  /// Appends the key's next version, if the key is at the expected one.
  ///
  /// @param expectedVersion 0 for a new key
  public CompletionStage<KeyAppend> append(K key, long expectedVersion, @Nullable V value) {
    return append(List.of(KeyWrite.of(key, expectedVersion, value)));
  }

  /// Appends all records or none. Their keys must be in one partition. Appends that run at the same
  /// time have no order.
  public CompletionStage<KeyAppend> append(List<KeyWrite<K, V>> writes) {
    if (writes.isEmpty()) {
      throw new IllegalArgumentException("an append needs a record");
    }
    List<KeyWrite<byte[], byte[]>> encoded = writes.stream().map(this::encode).toList();
    KeyCalls.Deadline deadline = deadline();
    return calls
        .target(deadline)
        .thenCompose(target -> new VersionedAppend(calls, target, encoded, deadline).run());
  }

  private KeyCalls.Deadline deadline() {
    return calls.new Deadline(timeout);
  }

  private byte[] bytesOf(K key) {
    return keySerializer.serialize(calls.topic, Objects.requireNonNull(key, "key"));
  }

  private KeyWrite<byte[], byte[]> encode(KeyWrite<K, V> write) {
    V value = write.value();
    return new KeyWrite<>(
        bytesOf(write.key()),
        write.expectedVersion(),
        write.version(),
        value == null ? null : valueSerializer.serialize(calls.topic, value),
        write.headers(),
        write.timestamp());
  }

  private List<KeyedRecord<K, V>> decode(KeyCalls.Target target, int partition, KeyPage page) {
    return page.map(
        (cursor, epoch) -> {
          ConsumerRecord<K, V> record =
              RecordDecoder.record(
                  new TopicPartition(calls.topic, partition),
                  epoch,
                  cursor,
                  keyDeserializer,
                  valueDeserializer);
          long version = target.layout().isVersioned() ? Versions.of(cursor) : 0;
          return new KeyedRecord<>(
              record, version, version == 0 ? 0 : Versions.previous(cursor, version));
        });
  }
}
