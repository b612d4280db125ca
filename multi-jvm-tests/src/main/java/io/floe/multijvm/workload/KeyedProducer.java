package io.floe.multijvm.workload;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.floe.multijvm.check.CompactionCheck;
import io.floe.multijvm.check.KeyedRecord;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.history.History;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/// Kafka's idempotent producer, which records its writes and commits for [CompactionCheck].
///
/// Thread-safety: one thread. Errors: those of Kafka's producer.
public final class KeyedProducer implements AutoCloseable {
  static final String ID_HEADER = "id";
  static final String FILLER_KEY = "filler";

  /// Longer than any fault, so that no call of a healthy producer fails.
  private static final int PATIENCE_MILLIS = 300_000;

  private final String name;
  private final History history;
  private final KafkaProducer<String, byte[]> producer;
  private @Nullable String transaction;
  private long count;

  /// Creates the producer.
  ///
  /// @param name unique in the history
  /// @param more producer settings; with a `transactional.id`, call [#initTransactions] first
  public KeyedProducer(String name, Endpoint bootstrap, History history, Map<String, Object> more) {
    this.name = name;
    this.history = history;
    Map<String, Object> settings = bootstrap.settingsForFaults();
    settings.put(ProducerConfig.CLIENT_ID_CONFIG, bootstrap.producerId(name));
    settings.put(ProducerConfig.LINGER_MS_CONFIG, 2);
    settings.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, PATIENCE_MILLIS);
    settings.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, PATIENCE_MILLIS);
    settings.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, 4_000);
    settings.put(ProducerConfig.METADATA_MAX_AGE_CONFIG, 5_000);
    settings.put(ProducerConfig.RETRY_BACKOFF_MAX_MS_CONFIG, 100);
    settings.putAll(more);
    producer = new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer());
  }

  /// Sends a value, or a tombstone for null.
  public Future<?> send(TopicPartition partition, String key, byte @Nullable [] value) {
    KeyedRecord record =
        KeyedRecord.of(name + "." + count++, key, value, System.currentTimeMillis());
    ProducerRecord<String, byte[]> sent =
        new ProducerRecord<>(
            partition.topic(), partition.partition(), record.timestampMillis(), key, value);
    sent.headers().add(ID_HEADER, record.id().getBytes(US_ASCII));
    String text = transaction == null ? record.toString() : record + " " + transaction;
    long operation = history.invoke(name, 0, CompactionCheck.WRITE, partition.toString(), text);
    return producer.send(
        sent,
        (place, failure) -> {
          if (failure == null) {
            history.ok(operation, Long.toString(place.offset()));
          } else {
            history.info(operation, failure.toString());
          }
        });
  }

  /// Sends empty records of one key that the history leaves out, for a pass that must be large.
  public void fill(TopicPartition partition, int records) {
    var filler =
        new ProducerRecord<>(partition.topic(), partition.partition(), FILLER_KEY, new byte[0]);
    for (int i = 0; i < records; i++) {
      var _ = producer.send(filler);
    }
  }

  /// Waits until every record has its outcome.
  public void flush() {
    producer.flush();
  }

  /// Also ends the open transaction of an earlier producer with this transactional id.
  public void initTransactions() {
    producer.initTransactions();
  }

  public void begin() {
    producer.beginTransaction();
    transaction = name + "/" + count;
  }

  public void commit() {
    long operation =
        history.invoke(name, 0, CompactionCheck.COMMIT, String.valueOf(transaction), "");
    try {
      producer.commitTransaction();
      history.ok(operation, "");
    } catch (KafkaException e) {
      history.info(operation, e.toString());
      throw e;
    }
  }

  /// Stores the transaction's records first, so that compaction has to remove them.
  public void abort() {
    producer.flush();
    producer.abortTransaction();
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
