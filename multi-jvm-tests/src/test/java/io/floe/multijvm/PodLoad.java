package io.floe.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/// The checked load of `docker/try-kubernetes`: a Kafka producer with default settings, in a pod.
/// That command compiles this file alone, and sends it commands, each of which gets one line back:
///
/// - `start PROFILE` begins to produce with the client settings in that file, and `stop` ends it.
/// - `wait` prints the longest wait in milliseconds since the last `wait`, from when a record was
///   due until it was acknowledged.
/// - `check` reads the topic, and prints `ok N` if each of the N acknowledged records is there once
///   at its offset, and no send has failed.
public final class PodLoad {
  private static final String TOPIC = "checked";
  private static final long INTERVAL_NANOS = 5_000_000;
  private static final Duration READ_LIMIT = Duration.ofMinutes(2);

  /// `PARTITION@OFFSET` by sequence number.
  private final Map<Long, String> acknowledged = new ConcurrentHashMap<>();

  private final AtomicLong longestNanos = new AtomicLong();
  private final Properties settings = new Properties();
  private volatile String failure = "";
  private volatile boolean isProducing;
  private KafkaProducer<Long, Long> producer;
  private Thread sender;
  private long sequence;

  private PodLoad() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    PodLoad load = new PodLoad();
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ", 2);
      System.out.println(
          switch (words[0]) {
            case "start" -> load.start(Path.of(words[1]));
            case "stop" -> load.stop();
            case "wait" -> load.longestWait();
            case "check" -> load.check();
            default -> throw new IllegalArgumentException("unknown command: " + line);
          });
    }
  }

  private String start(Path profile) throws IOException {
    settings.clear();
    try (Reader reader = Files.newBufferedReader(profile)) {
      settings.load(reader);
    }
    producer = new KafkaProducer<>(settings, new LongSerializer(), new LongSerializer());
    producer.partitionsFor(TOPIC);
    isProducing = true;
    sender = Thread.ofPlatform().daemon().start(this::produce);
    return "ok";
  }

  private void produce() {
    for (long due = System.nanoTime(); isProducing; due += INTERVAL_NANOS) {
      LockSupport.parkNanos(due - System.nanoTime());
      send(sequence++, due);
    }
  }

  private void send(long number, long due) {
    var _ =
        producer.send(
            new ProducerRecord<>(TOPIC, number, number),
            (at, cause) -> {
              if (cause == null) {
                acknowledged.put(number, at.partition() + "@" + at.offset());
                longestNanos.accumulateAndGet(System.nanoTime() - due, Math::max);
              } else {
                failure = "record " + number + " failed: " + cause;
              }
            });
  }

  private String stop() throws InterruptedException {
    isProducing = false;
    sender.join();
    producer.close();
    return "ok";
  }

  private String longestWait() {
    if (isProducing) {
      producer.flush();
    }
    return String.valueOf(longestNanos.getAndSet(0) / 1_000_000);
  }

  private String check() {
    Map<Long, String> missing = new HashMap<>(acknowledged);
    int count = missing.size();
    Set<Long> seen = new HashSet<>();
    long deadline = System.nanoTime() + READ_LIMIT.toNanos();
    try (var consumer =
        new KafkaConsumer<>(settings, new LongDeserializer(), new LongDeserializer())) {
      List<TopicPartition> partitions =
          consumer.partitionsFor(TOPIC).stream()
              .map(each -> new TopicPartition(TOPIC, each.partition()))
              .toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      while (!missing.isEmpty() && System.nanoTime() < deadline) {
        for (ConsumerRecord<Long, Long> record : consumer.poll(Duration.ofMillis(200))) {
          if (!seen.add(record.value())) {
            return "record " + record.value() + " is there twice";
          }
          missing.remove(record.value(), record.partition() + "@" + record.offset());
        }
      }
    }
    if (!missing.isEmpty()) {
      return missing.size() + " records are lost, such as " + missing.entrySet().iterator().next();
    }
    if (!failure.isEmpty()) {
      return failure;
    }
    return count == 0 ? "no record was acknowledged" : "ok " + count;
  }
}
