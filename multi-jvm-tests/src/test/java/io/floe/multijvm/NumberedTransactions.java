package io.floe.multijvm;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;

/// A producer of the records `{"n":0}`, `{"n":1}` and so on. Each transaction spans all partitions,
/// and every third is aborted after its records were stored.
///
/// Thread-safety: one thread writes, and any reads the results.
final class NumberedTransactions implements AutoCloseable {
  static final int PARTITIONS = 3;

  private static final int RECORDS_PER_TRANSACTION = 10;

  /// Longer than any fault, so that no outcome is unknown.
  private static final int PATIENCE_MILLIS = 300_000;

  private final String topic;
  private final KafkaProducer<String, String> producer;
  private final List<String> committed = new CopyOnWriteArrayList<>();
  private int transactions;
  private int records;

  NumberedTransactions(String bootstrap, String topic) {
    this.topic = topic;
    producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers", bootstrap,
                "transactional.id", topic,
                "transaction.timeout.ms", PATIENCE_MILLIS,
                "delivery.timeout.ms", PATIENCE_MILLIS,
                "max.block.ms", PATIENCE_MILLIS),
            new StringSerializer(),
            new StringSerializer());
    producer.initTransactions();
  }

  /// Each committed record as `PARTITION OFFSET VALUE`.
  List<String> committed() {
    return List.copyOf(committed);
  }

  void write(int count) throws ExecutionException, InterruptedException {
    for (int i = 0; i < count; i++) {
      end(begin());
    }
  }

  /// Stores the records of a transaction, and leaves it open.
  List<String> begin() throws ExecutionException, InterruptedException {
    producer.beginTransaction();
    Map<String, Future<RecordMetadata>> sent = new LinkedHashMap<>();
    for (int i = 0; i < RECORDS_PER_TRANSACTION; i++) {
      String value = "{\"n\":" + records++ + "}";
      sent.put(value, producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, value)));
    }
    List<String> stored = new ArrayList<>();
    for (Map.Entry<String, Future<RecordMetadata>> record : sent.entrySet()) {
      RecordMetadata place = record.getValue().get();
      stored.add(place.partition() + " " + place.offset() + " " + record.getKey());
    }
    return stored;
  }

  /// Ends the transaction that stored these records.
  void end(List<String> stored) {
    if (++transactions % 3 == 0) {
      producer.abortTransaction();
    } else {
      producer.commitTransaction();
      committed.addAll(stored);
    }
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
