package io.floe.adminclient;

import io.floe.adminclient.RemoteException.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// Sends records, in batches, in the order of the calls within each partition.
///
/// Thread-safety: any thread. Errors: a future fails with [RemoteException].
public final class RemoteProducer implements AutoCloseable {
  /// The largest batch that a topic can be made to take (`max.message.bytes`), and what is around
  /// it in a request. So the topic decides what is too large, and not Kafka's default of 1 MiB.
  private static final int REQUEST_BYTES_MAX = (16 << 20) + (64 << 10);

  private final KafkaProducer<byte[], byte[]> producer;

  private RemoteProducer(KafkaProducer<byte[], byte[]> producer) {
    this.producer = producer;
  }

  static RemoteProducer open(Map<String, Object> common, ProduceOptions options) {
    Map<String, Object> settings = new HashMap<>(common);
    settings.put(
        ProducerConfig.ACKS_CONFIG,
        switch (options.acks()) {
          case NONE -> "0";
          case WRITER -> "1";
          case QUORUM -> "all";
        });
    settings.put(
        ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, options.acks() == ProduceOptions.Acks.QUORUM);
    settings.put(
        ProducerConfig.COMPRESSION_TYPE_CONFIG,
        options.compression().name().toLowerCase(Locale.ROOT));
    int timeoutMillis = Math.toIntExact(options.timeout().toMillis());
    int lingerMillis = Math.toIntExact(Math.min(options.linger().toMillis(), timeoutMillis / 2));
    settings.put(ProducerConfig.LINGER_MS_CONFIG, lingerMillis);
    settings.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, timeoutMillis);
    // A writer that went silent does not close the connection: time must be left to ask the next
    // one. Without idempotence that could double records.
    settings.put(
        ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG,
        options.acks() == ProduceOptions.Acks.QUORUM
            ? Math.max(1, timeoutMillis / 3)
            : timeoutMillis - lingerMillis);
    settings.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, timeoutMillis);
    settings.put(ProducerConfig.BATCH_SIZE_CONFIG, 128 * 1024);
    settings.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, REQUEST_BYTES_MAX);
    KafkaProducer<byte[], byte[]> producer =
        RemoteFailures.translating(
            "open a producer",
            () ->
                new KafkaProducer<>(
                    settings, new ByteArraySerializer(), new ByteArraySerializer()));
    ClientThreads.reportFailures();
    return new RemoteProducer(producer);
  }

  /// Sends one record. Blocks while too much is unsent.
  ///
  /// @param partition -1 to choose by the key's hash, or to spread keyless records
  /// @param timestamp milliseconds since the epoch, -1 for now
  public CompletableFuture<Position> send(
      String topic,
      int partition,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<RemoteHeader> headers,
      long timestamp) {
    CompletableFuture<Position> result = new CompletableFuture<>();
    String action = "produce to " + topic;
    try {
      List<Header> kafkaHeaders =
          headers.stream().<Header>map(h -> new RecordHeader(h.name(), h.value())).toList();
      ProducerRecord<byte[], byte[]> record =
          new ProducerRecord<>(
              topic,
              partition == -1 ? null : partition,
              timestamp == -1 ? null : timestamp,
              key,
              value,
              kafkaHeaders);
      var _ =
          producer.send(
              record,
              (place, failure) -> {
                if (failure == null) {
                  result.complete(new Position(place.partition(), place.offset()));
                } else {
                  result.completeExceptionally(failure(action, failure));
                }
              });
    } catch (KafkaException e) {
      result.completeExceptionally(failure(action, e));
    } catch (IllegalArgumentException | IllegalStateException e) {
      result.completeExceptionally(
          new RemoteException(action + ": " + e.getMessage(), Kind.INVALID, e));
    }
    return result;
  }

  /// Whether the node has refused this very record, and not only others of its batch.
  public static boolean isInvalidRecord(RemoteException failure) {
    return failure.getCause() instanceof InvalidRecordException;
  }

  /// A producer that may not write is first refused a producer id, which is a right on the cluster.
  private static RemoteException failure(String action, Throwable cause) {
    RemoteException failure = RemoteFailures.of(action, cause);
    return failure.kind() == Kind.DENIED
        ? RemoteFailures.needs(action, AclOperation.WRITE)
        : failure;
  }

  /// Returns when the fate of every record sent so far is known.
  public void flush() {
    RemoteFailures.translating(
        "flush",
        () -> {
          producer.flush();
          return this;
        });
  }

  /// Sends what is left, for at most 30 s; then the rest fails.
  @Override
  public void close() {
    RemoteFailures.translating(
        "close the producer",
        () -> {
          producer.close(Duration.ofSeconds(30));
          return this;
        });
  }
}
