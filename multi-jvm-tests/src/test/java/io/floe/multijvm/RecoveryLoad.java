package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// An idempotent producer and a group consumer that keep running while their cluster is lost and
/// recovered, and the check of what they were told against the recovery's report.
final class RecoveryLoad implements AutoCloseable {
  static final String TOPIC = "orders";
  static final int PARTITIONS = 3;
  static final String GROUP = "billing";
  private static final int UNANSWERED_MAX = 200;
  private static final Duration READ_LIMIT = Duration.ofSeconds(90);

  private record Place(int partition, long offset) {}

  private final String bootstrap;
  private final KafkaProducer<String, String> producer;
  private final KafkaConsumer<String, String> consumer;
  private final Map<String, Place> acked = new ConcurrentSkipListMap<>();
  private final Set<String> consumed = ConcurrentHashMap.newKeySet();
  private final List<Throwable> failures = Collections.synchronizedList(new ArrayList<>());
  private final Semaphore unanswered = new Semaphore(UNANSWERED_MAX);
  private final Thread producing;
  private final Thread consuming;
  private volatile boolean isProducing = true;
  private volatile String lastAcked = "";

  RecoveryLoad(String bootstrap) {
    this.bootstrap = bootstrap;
    producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers", bootstrap,
                "delivery.timeout.ms", 600_000,
                "max.block.ms", 600_000,
                "request.timeout.ms", 5_000),
            new StringSerializer(),
            new StringSerializer());
    consumer = consumer(Map.of("group.id", GROUP, "auto.commit.interval.ms", 500));
    producing = Thread.ofPlatform().daemon().start(this::produce);
    consuming = Thread.ofPlatform().daemon().start(this::consume);
  }

  private KafkaConsumer<String, String> consumer(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", bootstrap);
    settings.put("default.api.timeout.ms", (int) READ_LIMIT.toMillis());
    settings.put("auto.offset.reset", "earliest");
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  private void produce() {
    for (int number = 0; isProducing; LockSupport.parkNanos(10_000_000)) {
      if (unanswered.tryAcquire()) {
        String value = "%08d".formatted(number) + "x".repeat(200);
        var _ =
            producer.send(
                new ProducerRecord<>(TOPIC, number++ % PARTITIONS, null, value),
                (written, failure) -> {
                  if (failure == null) {
                    acked.put(value, new Place(written.partition(), written.offset()));
                    lastAcked = value;
                  } else {
                    failures.add(failure);
                  }
                  unanswered.release();
                });
      }
    }
  }

  private void consume() {
    try (consumer) {
      consumer.subscribe(List.of(TOPIC));
      while (true) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> consumed.add(record.value()));
      }
    } catch (WakeupException closed) {
      // The end of the test.
    } catch (RuntimeException e) {
      failures.add(e);
    }
  }

  /// Writes a record to each partition of another topic.
  void send(String topic, String value) throws Exception {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      producer.send(new ProducerRecord<>(topic, partition, null, value)).get();
    }
  }

  /// Waits until so many more records are acknowledged, and the group has read one of them.
  void awaitProgress(int records) throws Exception {
    int wanted = acked.size() + records;
    ClusterRecoveryMultiJvmTest.eventually(
        "acknowledgements", () -> !failures.isEmpty() || acked.size() >= wanted);
    String recent = lastAcked;
    ClusterRecoveryMultiJvmTest.eventually(
        "the group's progress", () -> !failures.isEmpty() || consumed.contains(recent));
    assertThat(failures).isEmpty();
  }

  /// Stops producing, reads the whole topic, and checks that each acknowledged record is at its
  /// offset or in a range of the report. Returns how many are lost.
  int checkAgainst(JsonNode report) throws Exception {
    isProducing = false;
    producing.join();
    producer.flush();
    Map<Place, String> log = readAll();
    assertThat(log.values()).doesNotHaveDuplicates();
    Map<String, Place> readAt = new HashMap<>();
    log.forEach((place, value) -> readAt.put(value, place));
    int lost = 0;
    for (Map.Entry<String, Place> record : acked.entrySet()) {
      Place place = record.getValue();
      // The retry of a batch that is no longer among the producer's last ten gets no offset.
      if (place.offset < 0
          ? !readAt.containsKey(record.getKey())
          : !record.getKey().equals(log.get(place))) {
        lost++;
        assertThat(isReported(report, place)).as("the loss at %s is in %s", place, report).isTrue();
      }
    }
    assertThat(failures).isEmpty();
    System.out.println("NOTE " + acked.size() + " acknowledged, " + lost + " lost and reported");
    return lost;
  }

  private static boolean isReported(JsonNode report, Place place) {
    return report
        .get("partitions")
        .valueStream()
        .filter(each -> each.get("topic").asText().equals(TOPIC))
        .filter(each -> each.get("partition").asInt() == place.partition)
        .flatMap(each -> each.get("possiblyLost").valueStream())
        .anyMatch(
            range ->
                range.get("fromOffset").asLong() <= place.offset
                    && place.offset < range.get("toOffset").asLong());
  }

  private Map<Place, String> readAll() {
    List<TopicPartition> partitions =
        IntStream.range(0, PARTITIONS).mapToObj(index -> new TopicPartition(TOPIC, index)).toList();
    Map<Place, String> log = new HashMap<>();
    try (KafkaConsumer<String, String> reader = consumer(Map.of())) {
      reader.assign(partitions);
      Map<TopicPartition, Long> ends = reader.endOffsets(partitions);
      long deadlineNanos = System.nanoTime() + READ_LIMIT.toNanos();
      while (partitions.stream().anyMatch(each -> reader.position(each) < ends.get(each))) {
        assertThat(System.nanoTime()).as("the whole topic is read").isLessThan(deadlineNanos);
        for (ConsumerRecord<String, String> record : reader.poll(Duration.ofMillis(200))) {
          log.put(new Place(record.partition(), record.offset()), record.value());
        }
      }
    }
    return log;
  }

  @Override
  public void close() {
    isProducing = false;
    producer.close(Duration.ZERO);
    if (consuming.isAlive()) {
      consumer.wakeup();
    }
  }
}
