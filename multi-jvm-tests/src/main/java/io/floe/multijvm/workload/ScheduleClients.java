package io.floe.multijvm.workload;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.ScheduleCheck;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/// The clients of a [ScheduleWorkload].
///
/// Thread-safety: one thread starts and ends it.
final class ScheduleClients implements Workload.Running {
  private static final String TARGET = "reminders";
  private static final String TOPIC = TARGET + ".later";
  private static final int PARTITIONS = 2;
  private static final int DELAY_MILLIS_MAX = 6_000;
  private static final int TIMEOUT_MILLIS = 300_000;
  private static final Duration END_LIMIT = Duration.ofSeconds(90);

  private final Endpoint bootstrap;
  private final History history;
  private final AtomicLong delivered = new AtomicLong();

  /// The id of each key's last record, until it is received or cancelled.
  private final Map<String, String> awaited = new ConcurrentHashMap<>();

  private final FutureTask<Boolean> writing;
  private final FutureTask<Boolean> reading;
  private volatile boolean isWriting = true;
  private volatile boolean isReading = true;

  ScheduleClients(Endpoint bootstrap, History history, long pauseMillis, long seed)
      throws IOException, InterruptedException {
    this.bootstrap = bootstrap;
    this.history = history;
    LogClients.create(
        bootstrap, new LogWorkload.Topic(TARGET, PARTITIONS, Map.of("segment.bytes", "65536")));
    // Only the pending records keep retention from removing them.
    LogClients.create(
        bootstrap,
        new LogWorkload.Topic(
            TOPIC,
            PARTITIONS,
            Map.of(
                "floe.schedule.target",
                TARGET,
                "floe.schedule.replace",
                "key",
                "segment.bytes",
                "4096",
                "retention.ms",
                "1")));
    writing = new FutureTask<>(() -> write(pauseMillis, new Random(seed)));
    reading = new FutureTask<>(this::read);
    Thread.ofPlatform().daemon().name("schedule-writer").start(writing);
    Thread.ofPlatform().daemon().name("schedule-reader").start(reading);
  }

  private boolean write(long pauseMillis, Random random) throws InterruptedException {
    Map<String, Object> settings = bootstrap.settingsForFaults();
    settings.putAll(
        Map.of(
            "max.block.ms",
            TIMEOUT_MILLIS,
            "delivery.timeout.ms",
            TIMEOUT_MILLIS,
            "request.timeout.ms",
            4_000,
            "metadata.max.age.ms",
            5_000));
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (int number = 0; isWriting; number++) {
        boolean isNew = random.nextInt(3) > 0;
        String key = "k" + (isNew ? number : number - random.nextInt(6));
        send(
            producer,
            key,
            isNew || random.nextBoolean() ? "r" + number : null,
            System.currentTimeMillis() + random.nextInt(DELAY_MILLIS_MAX));
        Thread.sleep(pauseMillis);
      }
    }
    return true;
  }

  private void send(
      KafkaProducer<String, String> producer, String key, @Nullable String id, long dueMillis) {
    ProducerRecord<String, String> record = new ProducerRecord<>(TOPIC, key, id);
    if (id == null) {
      awaited.remove(key);
    } else {
      awaited.put(key, id);
      record
          .headers()
          .add("floe.deliver.at", Long.toString(dueMillis).getBytes(StandardCharsets.US_ASCII));
    }
    long operation =
        history.invoke(
            "writer",
            0,
            id == null ? ScheduleCheck.CANCEL : ScheduleCheck.SCHEDULE,
            key,
            id == null ? "" : id + " " + dueMillis);
    var _ =
        producer.send(
            record,
            (_, failure) -> {
              if (failure == null) {
                history.ok(operation, Long.toString(System.currentTimeMillis()));
              } else {
                history.info(operation, failure.toString());
              }
            });
  }

  private boolean read() {
    Map<String, Object> settings = bootstrap.settingsForFaults();
    settings.putAll(
        Map.of(
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "earliest",
            "request.timeout.ms",
            4_000,
            "metadata.max.age.ms",
            5_000));
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(
          IntStream.range(0, PARTITIONS)
              .mapToObj(index -> new TopicPartition(TARGET, index))
              .toList());
      while (isReading) {
        for (ConsumerRecord<String, String> copy : consumer.poll(Duration.ofMillis(200))) {
          history.ok(
              history.invoke("reader", 0, ScheduleCheck.DELIVER, copy.key(), copy.value()),
              Long.toString(System.currentTimeMillis()));
          awaited.remove(copy.key(), copy.value());
          delivered.incrementAndGet();
        }
      }
    }
    return true;
  }

  /// Counts deliveries, so that a run waits for the scheduler after each fault.
  @Override
  public long acknowledged() {
    return delivered.get();
  }

  @Override
  public List<Finding> finish() throws InterruptedException {
    try {
      isWriting = false;
      writing.get();
      // A cancelled record could come until its due time.
      Thread.sleep(DELAY_MILLIS_MAX);
      long endNanos = System.nanoTime() + END_LIMIT.toNanos();
      while (!awaited.isEmpty() && System.nanoTime() - endNanos < 0) {
        Thread.sleep(100);
      }
      isReading = false;
      reading.get();
      return List.of();
    } catch (ExecutionException e) {
      isReading = false;
      return List.of(new Finding("client failed", TOPIC, String.valueOf(e.getCause())));
    }
  }
}
